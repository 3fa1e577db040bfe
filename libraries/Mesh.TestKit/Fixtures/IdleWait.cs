using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Fixtures;

/// <summary>Waits until the nodes of a test have no background work that is running or due.</summary>
internal static class IdleWait
{
    public static Task RunAsync(IServiceProvider[] nodes, TimeSpan timeout) => TestDeadline.RunAsync(
        timeout,
        deadline => deadline.WaitUntilNoneAsync(() => FindWorkAsync(nodes, deadline.Token)),
        awaited => $"Mesh did not become idle within {timeout}: still waiting for {awaited}. Check for work that never ends, or that "
            + "waits for the test or for its clock.");

    /// <summary>Wakes the work that is due, and describes all work that is running or due.</summary>
    public static async Task<string[]> FindWorkAsync(IServiceProvider[] nodes, CancellationToken cancellationToken)
    {
        var commits = nodes.Sum(CountCommits);
        string[] found = [.. nodes.SelectMany(DescribeRunning)];
        if (found.Length > 0)
        {
            return found;
        }

        found = [.. await WakeStoredWorkAsync(nodes, cancellationToken).ConfigureAwait(false), .. nodes.SelectMany(DescribeRunning)];

        // Work moves between the store and memory only through a commit. Without a commit, the searches cannot have missed any.
        return found.Length > 0 || nodes.Sum(CountCommits) == commits ? found : ["keys that keep committing"];
    }

    private static long CountCommits(IServiceProvider node) =>
        node.GetRequiredService<StoreHealth>().Commits.All.Sum(commits => commits.Count) + node.GetRequiredService<NodeWorkers>().EndedRuns;

    private static IEnumerable<KeyedHost> GetHosts(IServiceProvider node) =>
        node.GetRequiredService<MeshRuntime>().Services.Keyed;

    /// <summary>
    /// Describes the running work. Read-only calls are excluded, because listeners and callers that await a workflow always have such a
    /// call running.
    /// </summary>
    private static IEnumerable<string> DescribeRunning(IServiceProvider node)
    {
        var running = GetHosts(node)
            .Where(host => host.Background.Count.Running > 0 || host.Activations.Any(key => key.Value.GetRunning() is not null))
            .Select(host => $"a method of '{host.Definition.Name}'")
            .Concat(node.GetServices<IBackgroundWork>().SelectMany(work => work.DescribeRunning()))
            .Distinct();
        return node.GetRequiredService<NodeTopics>() is { Mail.IsEmpty: false } or { Transient.HasUnsentEvents: true }
            ? running.Append("events in memory")
            : running;
    }

    /// <summary>Wakes the keys that have due work, so that the test does not wait for the sweep. Returns their descriptions.</summary>
    public static async Task<IEnumerable<string>> WakeStoredWorkAsync(IServiceProvider[] nodes, CancellationToken cancellationToken)
    {
        await AdmitAsync(nodes, cancellationToken).ConfigureAwait(false);
        var hosts = nodes.SelectMany(GetHosts).Where(host => host.Definition.IsDurable);
        var gates = Array.ConvertAll(nodes, node => node.GetRequiredService<MeshRuntime>().Pauses);
        string[] services = [.. hosts.Select(host => host.Definition.Name).Distinct().Where(name => !gates.Any(gate => gate.HoldsMail(name)))];
        if (services.Length == 0)
        {
            return [];
        }

        if (nodes.FirstOrDefault(node => node.GetRequiredService<StoreConnection>().IsOpen) is not { } storing)
        {
            return ["the store to open"];
        }

        var (store, keys) = (storing.GetRequiredService<StoreConnection>().Store, new List<DurableKey>());
        foreach (var service in await store.FindServicesWithMailAsync(services, cancellationToken).ConfigureAwait(false))
        {
            keys.AddRange(await FindReadyMailAsync(store, service, IsStrict(service), IsHeld, cancellationToken).ConfigureAwait(false));
        }

        var holdsReminders = storing.GetRequiredService<KeySettings>().HoldsReminders;
        var due = holdsReminders ? [] : await store.FindServicesWithDueWorkAsync(services, cancellationToken).ConfigureAwait(false);
        foreach (var service in due)
        {
            foreach (var key in (await store.FindDueAsync(service, from: null, TimeSpan.Zero, cancellationToken).ConfigureAwait(false)).Keys)
            {
                if (!(IsStrict(service) || IsHeld(key)) || !await IsBlockedAsync(store, key, IsHeld(key), cancellationToken).ConfigureAwait(false))
                {
                    keys.Add(key);
                }
            }
        }

        await WakeAsync(nodes, keys, store, storing.GetRequiredService<MailNotices>(), cancellationToken).ConfigureAwait(false);
        return keys.DistinctBy(key => key.Service).Select(key => $"a message or reminder of {key}");

        bool IsStrict(string service) =>
            hosts.Any(host => host.Definition.Name == service && host.Definition.MessageOrder == MessageOrder.Strict);

        bool IsHeld(DurableKey key) => hosts.Any(host => host.Definition.Name == key.Service && host.HangWatch.HoldsMailbox(key.Key));
    }

    /// <summary>Admits the new rows, and frees the expired leases. As in the sweep, that includes paused services.</summary>
    private static async Task AdmitAsync(IServiceProvider[] nodes, CancellationToken cancellationToken)
    {
        var offered = nodes.Where(node => node.GetRequiredService<StoreConnection>().IsOpen)
            .SelectMany(GetHosts, (node, host) => (Node: node, host.Definition))
            .Where(entry => entry.Definition.IsDurable)
            .DistinctBy(entry => entry.Definition.Name)
            .ToDictionary(entry => entry.Definition.Name, entry => entry.Node);
        if (offered.Values.FirstOrDefault()?.GetRequiredService<StoreConnection>().Store is not { } store)
        {
            return;
        }

        foreach (var service in await store.FindServicesWithDueWorkAsync([.. offered.Keys], cancellationToken).ConfigureAwait(false))
        {
            await offered[service].GetRequiredService<AdmissionSweep>().RunToEndAsync(service, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Leaves jobs to the workers, as the sweep does, and wakes the other keys.</summary>
    private static async Task WakeAsync(
        IServiceProvider[] nodes, List<DurableKey> keys, StateStore store, MailNotices notices, CancellationToken cancellationToken)
    {
        foreach (var service in keys.GroupBy(key => key.Service))
        {
            var offering = nodes.Where(node => GetHosts(node).Any(host => host.Definition.Name == service.Key))
                .Select(node => node.GetRequiredService<NodeWorkers>())
                .ToList();
            var owned = service.AsEnumerable();
            if (offering[0].RunJobsOf(service.Key))
            {
                var ready = await store.FindMailAsync(service.Key, from: null, cancellationToken, skipsJobs: true).ConfigureAwait(false);
                var due = await store.FindDueAsync(service.Key, from: null, TimeSpan.Zero, cancellationToken, skipsJobs: true).ConfigureAwait(false);
                owned = service.Intersect(ready.Keys.Select(mail => mail.Key).Concat(due.Keys));
            }

            foreach (var key in owned)
            {
                notices.TryAdd(key, isNewMessage: false);
            }

            offering.ForEach(workers => workers.StartRound(isForTest: true));
        }
    }

    /// <summary>Returns whether a key is due only because of messages that wait behind a failed message, or for an abandoned method.</summary>
    private static async Task<bool> IsBlockedAsync(StateStore store, DurableKey key, bool isHeld, CancellationToken cancellationToken)
    {
        var now = store.DueClock.GetUtcNow();
        return (isHeld || await store.FindPostponedAsync(key, now, cancellationToken).ConfigureAwait(false) is not null)
            && !((await store.ReadAsync(key, cancellationToken).ConfigureAwait(false)).Wake <= now);
    }

    /// <summary>Returns keys whose messages can run. Under strict order, a postponed, parked or abandoned message blocks its mailbox.</summary>
    private static async Task<List<DurableKey>> FindReadyMailAsync(
        StateStore store, string service, bool isStrict, Func<DurableKey, bool> isHeld, CancellationToken cancellationToken)
    {
        var (keys, now) = (new List<DurableKey>(), store.DueClock.GetUtcNow());
        for (var next = ""; next is not null && keys.Count == 0;)
        {
            var page = await store.FindMailAsync(service, next, cancellationToken).ConfigureAwait(false);
            foreach (var (key, _) in page.Keys)
            {
                if (!isStrict || (!isHeld(key) && await store.FindPostponedAsync(key, now, cancellationToken).ConfigureAwait(false) is null))
                {
                    keys.Add(key);
                }
            }

            next = page.Next;
        }

        return keys;
    }
}
