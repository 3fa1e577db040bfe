namespace Mesh.Faults.Records;

/// <summary>
/// Records when this process stood still. What would be the node's own fault is no stall: a late timer or a blocked thread pool don't
/// hold up this thread, and garbage collections are subtracted.
/// </summary>
internal sealed class StallWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ShortestStall = TimeSpan.FromMilliseconds(50);

    private readonly ManualResetEvent _over = new(false);
    private readonly Thread _thread;

    internal StallWatch(RecordFile file)
    {
        _thread = new Thread(() => Watch(file)) { IsBackground = true, Name = "stall watch" };
        _thread.Start();
    }

    public void Dispose()
    {
        _over.Set();
        _thread.Join();
        _over.Dispose();
    }

    private void Watch(RecordFile file)
    {
        while (true)
        {
            var (began, collecting) = (Monotonic.Now, GC.GetTotalPauseDuration());
            if (_over.WaitOne(Interval))
            {
                return;
            }

            var woken = Monotonic.Now;
            var due = began + (Interval + GC.GetTotalPauseDuration() - collecting).Nanoseconds();
            if (Monotonic.Duration(woken - due) > ShortestStall)
            {
                file.AddStall(new(due, woken));
            }
        }
    }
}
