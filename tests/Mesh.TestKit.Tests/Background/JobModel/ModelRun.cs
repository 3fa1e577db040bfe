using System.Diagnostics;

namespace Mesh.TestKit.Tests.Background.JobModel;

/// <summary>Takes random steps with jobs of chosen IDs, and checks the rules of a job after each step.</summary>
internal sealed class ModelRun(ModelCluster cluster, int seed)
{
    private const int Steps = 16;
    private const int Ids = 6;

    /// <summary>Covers a retry's delay and the searches for work, but neither a lease nor the pause of an unknown method.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan WaitAfterRestart = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan RealTimeLimit = TimeSpan.FromMinutes(1);

    private readonly Random _random = new(seed);
    private readonly List<string> _history = [];
    private readonly List<Job> _jobs = []; // the index is the label
    private readonly List<Attempt> _running = [];
    private bool _hasKilled; // a job that was running in two crashes runs alone

    private enum Version
    {
        Any,
        NewArgument,
        NewMethod,
    }

    private MeshTestCluster Mesh => cluster.Mesh;

    private IEnumerable<Job> Live => _jobs.Where(job => job.End is null);

    public async Task RunAsync()
    {
        try
        {
            for (var step = 0; step < Steps; step++)
            {
                await TakeStepAsync();
            }

            while (_running.Count > 0)
            {
                await SucceedAsync(_running[0]);
            }

            Check(!Live.Any(), "each job that was not canceled has run");
        }
        finally
        {
            _running.Concat(cluster.Started).ToList().ForEach(attempt => attempt.End.TrySetResult());
        }
    }

    private Task TakeStepAsync()
    {
        var id = $"{seed}/{_random.Next(Ids)}";
        var version = (Version)Math.Max(0, _random.Next(-1, 3));
        var (choice, index) = (_random.Next(100), _random.Next());

        // The order in which attempts begin is not reproducible.
        var attempt = _running.Count == 0 ? null : _running.OrderBy(running => running.Label).ElementAt(index % _running.Count);
        return choice switch
        {
            < 3 => RestartAsync(isKill: !_hasKilled, index),
            < 6 => RestartAsync(isKill: false, index),
            < 20 when attempt is not null => SucceedAsync(attempt),
            < 28 when attempt is not null => FailAsync(attempt),
            >= 90 => CancelAsync(id),
            >= 72 => EnqueueAsync(id, version, replaces: true),
            >= 64 => EnqueueAsync(id, version, overlaps: true),
            _ => EnqueueAsync(id, version),
        };
    }

    private async Task EnqueueAsync(string id, Version version, bool replaces = false, bool overlaps = false)
    {
        var label = _jobs.Count;
        _history.Add($"{(replaces ? "replace" : "enqueue")} {id} as {label} for {version}{(overlaps ? " in two transactions" : "")}");
        var earlier = Live.SingleOrDefault(job => job.Id == id);
        earlier?.End = replaces ? "replaced" : null;
        _jobs.Add(new(id, version) { End = earlier is null || replaces ? null : "a duplicate" });

        // A duplicate that failed the sender's transaction would throw here.
        await (overlaps ? cluster.SendInOverlappingTransactionsAsync(Write) : Mesh.SendAsync(Write).AsTask());
        await WaitForWorkersAsync(ShortWait);

        void Write(IOutgoingMessages messages)
        {
            var job = messages.Job<IModelJobs>(id);
            if (replaces)
            {
                job.Cancel();
            }

            var option = version == Version.Any ? null : "option";
            job.Enqueue(jobs => version == Version.NewMethod ? jobs.RunAdded(label) : jobs.Run(label, option));
        }
    }

    private async Task CancelAsync(string id)
    {
        _history.Add($"cancel {id}");
        Live.SingleOrDefault(job => job.Id == id)?.End = "canceled";
        await Mesh.SendAsync(messages => messages.Job<IModelJobs>(id).Cancel());
        await WaitForWorkersAsync(ShortWait);
    }

    private async Task SucceedAsync(Attempt attempt)
    {
        _history.Add($"succeed {attempt.Label}");
        var job = _jobs[attempt.Label];
        _running.Remove(attempt);
        attempt.End.SetResult();
        if (job.End is null)
        {
            job.End = "succeeded";
            MeshJob? record = null;
            await WaitAsync(
                async () => (record = await Mesh.FindJobAsync<IModelJobs>(job.Id)) is { State: MeshJobState.Succeeded },
                TimeSpan.Zero,
                "a job that has returned has succeeded");
            Check(
                record!.Attempts > job.Failures && record.Attempts <= job.Failures + (_hasKilled ? 2 : 1),
                $"only failures and crashes count as attempts, but {attempt.Label} has {record.Attempts}");
        }

        await WaitForWorkersAsync(ShortWait);
    }

    private async Task FailAsync(Attempt attempt)
    {
        _history.Add($"fail {attempt.Label}");
        _jobs[attempt.Label].Failures++;
        _running.Remove(attempt);
        attempt.End.SetException(new IOException("The model fails this attempt."));
        await WaitForWorkersAsync(ShortWait);
    }

    private async Task RestartAsync(bool isKill, int choice)
    {
        var node = Mesh.Nodes.Single(node => node.Name == $"node{1 + (choice % 2)}");
        var (replica, isOld) = (ModelCluster.GetReplica(node), node.Name == "node2" && choice / 2 % 3 > 0);
        _history.Add($"{(isKill ? "kill" : "stop")} {node.Name}, and start the {(isOld ? "old" : "new")} version");
        _hasKilled |= isKill;

        // A suspect could otherwise begin in a key that the restarted node must take over, and the start would wait for that job.
        await Mesh.PauseAsync(PauseTarget.Service("model"));
        await (isKill ? Mesh.KillNode(node.Name) : Mesh.StopNode(node.Name));
        _running.RemoveAll(attempt => attempt.Replica == replica);
        await cluster.RestartAsync(node.Name, isOld);
        await Mesh.ResumeAsync(PauseTarget.Service("model"));
        await WaitForWorkersAsync(WaitAfterRestart);

        // Each lease and each pause that the restart has caused ends here, also for jobs that find no free worker.
        for (var minute = 0; minute < 2; minute++)
        {
            await PassAsync(TimeSpan.FromMinutes(1));
        }

        await WaitForWorkersAsync(ShortWait);
    }

    private Task WaitForWorkersAsync(TimeSpan limit) => WaitAsync(
        () => Task.FromResult(!Live.Any(CouldBegin)), limit, "no due job waits while a worker that can run it is free");

    /// <summary>A successor waits for the running attempt of its ID.</summary>
    private bool CouldBegin(Job job) => !_running.Exists(attempt => _jobs[attempt.Label].Id == job.Id)
        && cluster.Replicas.Any(replica =>
            (job.Version == Version.Any || !replica.IsOld) && _running.Count(attempt => attempt.Replica == replica) < ModelCluster.Workers);

    /// <summary>Waits for a condition. The cluster's clock moves meanwhile, but by no more than the limit.</summary>
    private async Task WaitAsync(Func<Task<bool>> condition, TimeSpan limit, string rule)
    {
        var (watch, passed) = (Stopwatch.StartNew(), TimeSpan.Zero);
        for (var round = 0; ; round++)
        {
            CheckStarts();
            if (await condition())
            {
                return;
            }

            Check(watch.Elapsed < RealTimeLimit, rule);
            var step = TimeSpan.FromSeconds(limit > ShortWait ? 10 : 1);
            step = round % 2 == 1 && passed + step <= limit ? step : TimeSpan.Zero;
            passed += step;
            await PassAsync(step);
        }
    }

    private Task PassAsync(TimeSpan time)
    {
        cluster.Clock.Advance(time);
        return Mesh.Settle();
    }

    private void CheckStarts()
    {
        while (cluster.Started.TryDequeue(out var attempt))
        {
            _history.Add($"  {attempt.Label} begins on the {(attempt.Replica.IsOld ? "old" : "new")} version");
            var job = _jobs[attempt.Label];
            var overlaps = _running.Exists(other => _jobs[other.Label].Id == job.Id);
            _running.Add(attempt);
            Check(job.End is null, $"no attempt begins of a job that is {job.End}");
            Check(!overlaps, "the attempts of one ID do not overlap");
            Check(job.Version == Version.Any || !attempt.Replica.IsOld, "a worker runs only a job whose method and arguments it knows");
        }
    }

    private void Check(bool holds, string rule) =>
        Assert.True(holds, holds ? null : $"Seed {seed} breaks the rule: {rule}.\n{string.Join('\n', _history)}");

    private sealed record Job(string Id, Version Version)
    {
        /// <summary>Why the job must not begin any more; null while it must run.</summary>
        public string? End { get; set; }

        public int Failures { get; set; }
    }
}
