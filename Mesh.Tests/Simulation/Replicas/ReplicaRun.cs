namespace Mesh.Tests.Simulation.Replicas;

/// <summary>Replicas go through the faults that a seed draws. Once the faults have ended, they must be one cluster and stop restarting.</summary>
internal static class ReplicaRun
{
    private const int Faults = 12;
    private const int MaxNodes = 8;

    public static Verdict Run(ulong seed) => RunAsync(seed).GetAwaiter().GetResult(); // nothing in the simulation is asynchronous

    private static async Task<Verdict> RunAsync(ulong seed)
    {
        var (random, world, log) = (new Random((int)seed), new ReplicaWorld(), new List<string>());
        await world.StartClusterAsync(random.Next(1, MaxNodes));
        var backup = world.Database.Copy();
        for (var fault = 0; fault < Faults; fault++)
        {
            var what = Cause(world, random, backup);
            await world.RunAsync(seconds: random.Next(1, 25));
            log.Add($"{what}: clusters of {string.Join(", ", world.ClusterSizes)}, {world.Exits.Count} exits so far");
        }

        Repair(world);
        await world.RunAsync(seconds: 90);
        var exits = world.Exits.Count;
        await world.RunAsync(seconds: 30);

        List<string> broken = [.. world.Exits.Skip(exits).Select(exit => $"exited long after the last fault: {exit}")];
        if (world.ClusterSizes is not ([] or [> 0]))
        {
            broken.Add($"not one cluster, but clusters of {string.Join(", ", world.ClusterSizes)}");
        }

        broken.AddRange(world.Running.Where(node => !node.Sharing.RunsMail(SimReplica.Service) || node.Sharing.Status.MustCompare)
            .Select(node => $"{node.Member.Name} still acts as if there were another cluster"));
        return new(seed, broken, Requests: 0, [.. log, .. world.Exits]) { Test = nameof(ReplicaSimulationTests) };
    }

    private static string Cause(ReplicaWorld world, Random random, MemoryNodeTable backup)
    {
        SimReplica[] some = [.. world.Running.Where(_ => random.Next(2) == 0)];
        var names = string.Join(' ', some.Select(node => node.Member.Name));
        switch (random.Next(10))
        {
            case 0:
                world.Kill(some);
                return $"kill {names}";
            case 1:
                Array.ForEach(some, node => node.Stop());
                return $"stop {names}";
            case 2:
                var hosts = some.Select(node => node.Host).ToHashSet();
                world.IsPartitioned = (one, other) => hosts.Contains(one) != hosts.Contains(other);
                return $"partition {names}";
            case 3:
                Array.ForEach(some, node => node.IsPaused = true);
                return $"pause {names}";
            case 4:
                world.Database.IsDown = true;
                return "outage";
            case 5:
                world.Database.Restore(backup);
                return "restore";
            case 6 or 7:
                Repair(world);
                return "repair";
            default:
                var count = Math.Min(random.Next(1, 4), MaxNodes - world.Running.Count);
                for (var started = 0; started < count; started++)
                {
                    world.Start();
                }

                return $"start {count}";
        }
    }

    private static void Repair(ReplicaWorld world)
    {
        world.Database.IsDown = false;
        world.IsPartitioned = (_, _) => false;
        foreach (var node in world.Running)
        {
            node.IsPaused = false;
        }
    }
}
