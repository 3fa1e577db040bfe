namespace Mesh.Faults.Records;

/// <summary>
/// Records when this process stood still. It has a thread of its own, so that a late timer or a blocked thread pool, which would be the
/// node's fault, is no stall.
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
            var due = Monotonic.Now + Interval.Nanoseconds();
            if (_over.WaitOne(Interval))
            {
                return;
            }

            var woken = Monotonic.Now;
            if (Monotonic.Duration(woken - due) > ShortestStall)
            {
                file.AddStall(new(due, woken));
            }
        }
    }
}
