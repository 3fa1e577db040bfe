namespace Mesh.Tests.Simulation.Replicas;

/// <summary>
/// Replicas are killed while other replicas keep pausing, so that reachability never stays the same for <c>stable-after</c>. One of the kills
/// happens during an outage of the database.
/// </summary>
internal sealed class FlappingRun(ulong seed, int replicas, Safeguards safeguards)
{
    private const int MaxRemovalSeconds = 30;

    private readonly Random _random = new((int)seed);
    private readonly ReplicaWorld _world = new(safeguards);
    private readonly Dictionary<SimReplica, int> _pausedUntil = [];
    private readonly List<string> _broken = [];
    private readonly List<string> _log = [];
    private int _second;
    private int _nextPauseAt;

    public Verdict Run() => RunAsync().GetAwaiter().GetResult(); // nothing in the simulation is asynchronous

    private async Task<Verdict> RunAsync()
    {
        await _world.StartClusterAsync(replicas);
        ExpectOneCluster();
        await FlapAsync(_random.Next(1, 12));
        await AwaitRemovalAsync(KillSome(), "the kill");

        _world.Database.IsDown = true;
        var dead = KillSome();
        await FlapAsync(_random.Next(20, 70));
        _world.Database.IsDown = false;
        await AwaitRemovalAsync(dead, "the outage");

        _nextPauseAt = int.MaxValue;
        await FlapAsync(seconds: 10);
        ExpectOneCluster();
        _broken.AddRange(_world.Exits.Select(exit => $"a healthy replica exited: {exit}"));
        return new(seed, _broken, Requests: 0, [.. _log]) { Test = nameof(LargeClusterTests) };
    }

    private SimReplica[] KillSome()
    {
        SimReplica[] dead = [.. _random.GetItems<SimReplica>([.. _world.Running], _random.Next(1, 4)).Distinct()];
        _world.Kill(dead);
        return dead;
    }

    private async Task AwaitRemovalAsync(SimReplica[] dead, string after)
    {
        var nodes = dead.Select(node => node.Member.Node).ToHashSet();
        for (var seconds = 1; seconds <= MaxRemovalSeconds; seconds++)
        {
            await FlapAsync(seconds: 1);
            if (!_world.Running.Any(node => !node.IsPaused && node.View.Members.Any(member => nodes.Contains(member.Node))))
            {
                _log.Add($"{dead.Length} removed {seconds} s after {after}");
                return;
            }
        }

        _broken.Add($"a dead replica is still a member {MaxRemovalSeconds} s after {after}");
    }

    /// <summary>Pauses up to three replicas at a time. They are unreachable for 1 to 4 s, and then all are reachable for 5 to 6 s.</summary>
    private async Task FlapAsync(int seconds)
    {
        for (var end = _second + seconds; _second < end; _second++)
        {
            if (_second >= _nextPauseAt)
            {
                var until = _second + _random.Next(5, 9);
                SimReplica[] candidates = [.. _world.Running.Where(node => !node.IsPaused)];
                Array.ForEach(_random.GetItems(candidates, _random.Next(1, 4)), node => _pausedUntil[node] = until);

                // A replica that resumed during the next pause would report that pause at once, and the resolver removes a member after 7 s.
                _nextPauseAt = until + _random.Next(1, 3);
            }

            foreach (var (node, until) in _pausedUntil)
            {
                node.IsPaused = _second < until;
            }

            await _world.RunAsync(seconds: 1);
        }
    }

    private void ExpectOneCluster()
    {
        if (_world.ClusterSizes is not [> 0])
        {
            _broken.Add($"not one cluster, but clusters of {string.Join(", ", _world.ClusterSizes)}");
        }
    }
}
