using Microsoft.Extensions.Hosting;

namespace Mesh.Faults.Services;

/// <summary>Starves the thread pool while a file exists, as an endpoint would that blocks for 2 s and gets 20 requests per second.</summary>
/// <remarks>A second file blocks the whole pool at once, until that file is deleted.</remarks>
internal sealed class PoolStarver : BackgroundService
{
    /// <summary>If this variable is <c>off</c>, the node has no thread that polls for the file.</summary>
    internal const string Variable = "FAULTS_POOL_STARVER";

    /// <summary>Mesh needs several steps to add this many threads, so the replica can also stand aside.</summary>
    private const int BlockedItems = 600;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BlockTime = TimeSpan.FromSeconds(2);

    private readonly string _file = GetFile(ContainmentServices.Folder, Environment.ProcessId);
    private readonly string _blockFile = GetBlockFile(ContainmentServices.Folder, Environment.ProcessId);

    internal static string GetFile(string folder, int processId) => Path.Combine(folder, $"{processId}.starve");

    internal static string GetBlockFile(string folder, int processId) => Path.Combine(folder, $"{processId}.block");

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The thread ignores the host's shutdown, because a node that has decided to exit must do so while it is starved.
        new Thread(QueueWork) { IsBackground = true, Name = "starver" }.Start();
        return Task.CompletedTask;
    }

    private void QueueWork()
    {
        using var never = new ManualResetEvent(initialState: false);
        while (!never.WaitOne(Interval))
        {
            if (File.Exists(_file))
            {
                ThreadPool.QueueUserWorkItem(_ => never.WaitOne(File.Exists(_file) ? BlockTime : TimeSpan.Zero));
            }

            if (File.Exists(_blockFile))
            {
                BlockPool(never);
            }
        }
    }

    private void BlockPool(WaitHandle never)
    {
        var released = new ManualResetEventSlim(initialState: false, spinCount: 0); // not disposed, because items can start later
        for (var item = 0; item < BlockedItems; item++)
        {
            ThreadPool.QueueUserWorkItem(_ => released.Wait());
        }

        while (File.Exists(_blockFile))
        {
            never.WaitOne(Interval);
        }

        released.Set();
    }
}
