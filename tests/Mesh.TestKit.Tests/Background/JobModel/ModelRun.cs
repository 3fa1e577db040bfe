using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Tests.Background.JobModel;

/// <summary>Takes random steps with jobs of chosen IDs, and checks the rules of a job after each step.</summary>
internal sealed class ModelRun(ModelCluster cluster, int seed)
{
    private const int Steps = 16;
    private const int Ids = 6;
    private const string Canceled = "canceled";
    private const string Replaced = "replaced";

    private static readonly TimeSpan LongDelay = TimeSpan.FromDays(1_000);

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

            Check(Live.All(job => job.IsDelayed), "each due job that was neither canceled nor replaced has run");
            foreach (var job in Live.ToArray())
            {
                Check(await Mesh.FindJobAsync<IModelJobs>(job.Id) is { State: MeshJobState.Scheduled }, "a delayed job is kept");
                await CancelAsync(job.Id, isAtOnce: true);
            }
        }
        finally
        {
            _running.Concat(cluster.Started).ToList().ForEach(attempt => attempt.End.TrySetResult(null));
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
            < 15 when attempt is not null => SucceedAsync(attempt),
            < 22 when attempt is not null => SucceedAsync(attempt, hasSuccessor: true),
            < 32 when attempt is not null => FailAsync(attempt),
            >= 96 => CancelAsync(id, isAtOnce: true),
            >= 90 => CancelAsync(id, isAtOnce: false),
            >= 86 => OverlapAsync(Enqueue(id, version), Cancel(id)),
            >= 80 => OverlapAsync(Enqueue(id, version), Enqueue(id, version)),
            >= 70 => SendAsync(Cancel(id), Enqueue(id, version)),
            >= 62 => SendAsync(Enqueue(id, version, isDelayed: true)),
            _ => SendAsync(Enqueue(id, version)),
        };
    }

    private Change Enqueue(string id, Version version, bool isDelayed = false)
    {
        var (label, option) = (_jobs.Count, version == Version.Any ? null : "option");
        _jobs.Add(new(id, version) { End = "not committed", IsDelayed = isDelayed });
        return new(
            messages =>
            {
                var job = messages.Job<IModelJobs>(id);
                Func<IModelJobs, Task> call = jobs => version == Version.NewMethod ? jobs.RunAdded(label) : jobs.Run(label, option);
                (isDelayed ? () => job.EnqueueAfter(LongDelay, call) : new Action(() => job.Enqueue(call)))();
            },
            () =>
            {
                _history.Add($"enqueue {id} as {label} for {version}{(isDelayed ? " with a delay" : "")}");
                Commit(_jobs[label]);
            });
    }

    private Change Cancel(string id) => new(
        messages => messages.Job<IModelJobs>(id).Cancel(),
        () =>
        {
            _history.Add($"cancel {id}");
            Live.Where(job => job.Id == id).ToList().ForEach(job => job.End = Canceled);
            _running.Select(attempt => _jobs[attempt.Label]).Where(job => job.Id == id).ToList().ForEach(job => job.End = Canceled);
        });

    /// <summary>The newest job replaces the others with its ID, and runs no later than a replaced job that was not running.</summary>
    private void Commit(Job newest)
    {
        foreach (var job in Live.Where(job => job.Id == newest.Id).ToArray())
        {
            job.End = Replaced;
            newest.IsDelayed &= job.IsDelayed || _running.Exists(attempt => _jobs[attempt.Label] == job);
        }

        newest.End = null;
    }

    /// <summary>The replacement of an attempt that has not succeeded takes the time of its retry.</summary>
    private void OnNotSucceeded(Attempt attempt)
    {
        _running.Remove(attempt);
        if (_jobs[attempt.Label] is { End: Replaced } job)
        {
            Live.Single(newer => newer.Id == job.Id).IsDelayed = false;
        }
    }

    /// <summary>A duplicate that failed its sender would throw here.</summary>
    private async Task SendAsync(params Change[] changes)
    {
        Array.ForEach(changes, change => change.Apply());
        await Mesh.SendAsync(messages => Array.ForEach(changes, change => change.Write(messages)));
        await WaitForWorkersAsync(ShortWait);
    }

    private async Task OverlapAsync(Change first, Change second)
    {
        _history.Add("in overlapping transactions:");
        first.Apply();
        await cluster.SendInOverlappingTransactionsAsync(first.Write, BetweenAsync, second.Write);
        await WaitForWorkersAsync(ShortWait);

        async Task BetweenAsync()
        {
            await WaitForWorkersAsync(ShortWait);
            second.Apply();
        }
    }

    private async Task CancelAsync(string id, bool isAtOnce)
    {
        if (!isAtOnce)
        {
            await SendAsync(Cancel(id));
            return;
        }

        _history.Add("with CancelJobAsync:");
        Cancel(id).Apply();
        await Mesh.Nodes[0].Services.GetRequiredService<IMesh>().CancelJobAsync<IModelJobs>(id);
        await WaitForWorkersAsync(ShortWait);
    }

    private async Task SucceedAsync(Attempt attempt, bool hasSuccessor = false)
    {
        _history.Add($"succeed {attempt.Label}{(hasSuccessor ? $", and enqueue {_jobs.Count} through a service" : "")}");
        var job = _jobs[attempt.Label];
        var isLast = job.End is null && !hasSuccessor;
        job.End ??= "succeeded";
        _running.Remove(attempt);
        if (hasSuccessor)
        {
            _jobs.Add(new(job.Id, Version.Any) { End = "the successor of a canceled or replaced attempt" });
            if (job.End == Replaced)
            {
                Live.Single(newer => newer.Id == job.Id).IsDelayed = false;
            }
            else if (job.End != Canceled)
            {
                Commit(_jobs[^1]);
            }
        }

        attempt.End.SetResult(hasSuccessor ? (job.Id, _jobs.Count - 1) : null);
        await WaitAsync(
            async () => _running.Exists(next => _jobs[next.Label].Id == job.Id)
                || await Mesh.FindJobAsync<IModelJobs>(job.Id) is not { State: MeshJobState.Running },
            TimeSpan.Zero,
            "a job that has returned ends");
        if (isLast)
        {
            var record = await Mesh.FindJobAsync<IModelJobs>(job.Id);
            Check(record is { State: MeshJobState.Succeeded }, "a job that has returned has succeeded");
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
        OnNotSucceeded(attempt);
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
        CheckStarts(); // an abandoned attempt frees its worker, so a job can have begun on that node without a step waiting for it
        _running.FindAll(attempt => attempt.Replica == replica).ForEach(OnNotSucceeded);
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
    private bool CouldBegin(Job job) => !job.IsDelayed && !_running.Exists(attempt => _jobs[attempt.Label].Id == job.Id)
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
            Check(!job.IsDelayed, "a delayed job waits for its time");
            Check(!overlaps, "the attempts of one ID do not overlap");
            Check(job.Version == Version.Any || !attempt.Replica.IsOld, "a worker runs only a job whose method and arguments it knows");
        }
    }

    private void Check(bool holds, string rule) =>
        Assert.True(holds, holds ? null : $"Seed {seed} breaks the rule: {rule}.\n{string.Join('\n', _history)}");

    /// <summary>A send, and what its commit changes in the model.</summary>
    private sealed record Change(Action<IOutgoingMessages> Write, Action Apply);

    private sealed class Job(string id, Version version)
    {
        public string Id => id;

        public Version Version => version;

        public bool IsDelayed { get; set; }

        /// <summary>Why the job must not begin any more; null while it must run.</summary>
        public string? End { get; set; }

        public int Failures { get; set; }
    }
}
