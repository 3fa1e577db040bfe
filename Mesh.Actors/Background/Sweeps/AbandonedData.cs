using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Storage.Queries;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>
/// Reports stored state, messages, reminders and subscriptions that no node serves, as after a service or an event type was renamed. Not
/// thread-safe.
/// </summary>
/// <remarks>Data is reported when two successive checks find it, because all nodes of a service may be restarting during one check.</remarks>
/// <param name="connection">The node's store, which must be open.</param>
/// <param name="subscribers">The services that subscribe to events.</param>
/// <param name="node">The node's log, alarms and clock.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class AbandonedData(StoreConnection connection, SubscriberDirectory subscribers, NodeContext node, Func<MeshView> getView)
{
    private const string AlarmKind = "service-not-offered";

    /// <summary>Limits the queries of one check: one for each service, and one for each topic.</summary>
    private const int MaxQueries = 200;

    /// <summary>
    /// The number of keys per topic whose subscribers are read. A topic may have millions of keys, so only its first keys are read.
    /// </summary>
    private const int KeysPerTopic = 100;

    private readonly RemovedSchedules _removedSchedules = new(connection, node);
    private HashSet<string> _services = [];
    private HashSet<string> _loggedServices = [];
    private HashSet<string> _alarmedServices = [];
    private HashSet<Subscription> _subscriptions = [];
    private HashSet<Subscription> _loggedSubscriptions = [];

    /// <summary>Compares the store with the cluster.</summary>
    /// <exception cref="DatabaseException">The store did not answer.</exception>
    public async Task CheckAsync()
    {
        var archive = connection.Store.Archive;
        var backlog = await connection.Store.Work!.CountBacklogsAsync(node.RequestClock.GetUtcNow()).ConfigureAwait(false);
        var withWork = backlog.Where(work => work.Waiting + work.Parked + work.Late > 0).Select(work => work.Service).ToHashSet();
        var withKeys = await FindServicesAsync(archive).ConfigureAwait(false);
        var subscriptions = withKeys.Contains(TopicKey.Service) ? await FindSubscriptionsAsync(archive).ConfigureAwait(false) : [];

        // The keys of topics outlive the last service that uses events. Only their subscriptions and waiting events matter.
        var offered = getView().Members.SelectMany(member => member.Services);
        HashSet<string> abandoned =
            [.. withKeys.Where(service => service is not (TopicKey.Service or PauseRow.Service)).Union(withWork).Except(offered)];
        var hasRemovedSchedules = abandoned.Remove(ScheduledRuns.Service);
        await ReportRoutedMessagesAsync(abandoned.Intersect(withWork).Except(_services)).ConfigureAwait(false);
        ReportServices(abandoned, withWork);
        ReportSubscriptions([.. subscriptions.Where(IsUnused), .. subscribers.Waiting]);
        await _removedSchedules.CheckAsync(hasRemovedSchedules).ConfigureAwait(false);
    }

    private static async Task<List<string>> FindServicesAsync(IStateArchive archive)
    {
        var services = new List<string>();
        var from = "";
        while (services.Count < MaxQueries && await archive.ListKeysAsync(new(from, ""), 1).ConfigureAwait(false) is [var first])
        {
            services.Add(first.Key.Service);
            from = first.Key.Service + '!'; // sorts before every character of a service's name
        }

        return services;
    }

    private static async Task<HashSet<Subscription>> FindSubscriptionsAsync(IStateArchive archive)
    {
        var subscriptions = new HashSet<Subscription>();
        var from = "";
        for (var query = 0; query < MaxQueries; query++)
        {
            var page = await archive.ListKeysAsync(new(TopicKey.Service, from), KeysPerTopic).ConfigureAwait(false);
            var keys = page.Where(item => item.Key.Service == TopicKey.Service).ToArray();
            subscriptions.UnionWith(keys.SelectMany(ReadSubscriptions));
            if (keys.Length < KeysPerTopic)
            {
                break;
            }

            // Skips the rest of "topic/…" or "topic~…" by continuing at the character after the separator.
            var last = keys[^1].Key.Key;
            var separator = last.AsSpan().IndexOfAny('/', '~');
            from = separator < 0 ? last + '!' : last[..separator] + (char)(last[separator] + 1);
        }

        return subscriptions;
    }

    private static IEnumerable<Subscription> ReadSubscriptions(KeyItem item)
    {
        if (TopicKey.Parse(item.Key.Key) is not { } key || item.Stored.State is not { } json)
        {
            return [];
        }

        try
        {
            var subscribers = JsonSerializer.Deserialize<TopicState>(json, ContractJson.Options)?.Subscribers ?? [];
            return subscribers.OfType<string>().Select(subscriber => new Subscription(key.Topic, subscriber.Split('/')[0]));
        }
        catch (JsonException)
        {
            return []; // the owner of the key reports unreadable state
        }
    }

    /// <summary>The first check reports these messages, because an application that went back to Cluster Sharding is already running without them.</summary>
    private async Task ReportRoutedMessagesAsync(IEnumerable<string> services)
    {
        foreach (var service in services)
        {
            if (connection.Store.Work is { } tables
                && await tables.FindRoutedKeysAsync(service).ConfigureAwait(false) is { Count: > 0 } keys)
            {
                node.Log.RoutedMessagesStranded(service, keys.Count);
            }
        }
    }

    private bool IsUnused(Subscription subscription) =>
        !subscribers.All.Any(other => other.Topic == subscription.Topic && other.Service == subscription.Service)
        && !subscribers.IsRetired(subscription.Topic, subscription.Service);

    private void ReportServices(HashSet<string> services, HashSet<string> withWork)
    {
        var confirmed = services.Intersect(_services).ToHashSet();
        foreach (var service in confirmed.Except(_loggedServices))
        {
            if (service == TopicKey.Service)
            {
                node.Log.TopicsNotOffered();
            }
            else
            {
                node.Log.ServiceNotOffered(service);
            }
        }

        // State alone may be an archive that is kept on purpose. Work that waits will never be done.
        var alarmed = confirmed.Intersect(withWork).ToHashSet();
        foreach (var service in _alarmedServices.Except(alarmed))
        {
            node.Alarms.Clear(AlarmKind, service);
        }

        foreach (var service in alarmed)
        {
            node.Alarms.Raise(
                AlarmKind,
                service,
                service == TopicKey.Service
                    ? "Published events wait, because no node has a service that publishes or subscribes. Deploy the subscriber."
                    : $"Messages, reminders or events wait for {service}, which no node offers. Start a node that offers the service. "
                        + "If the service was renamed, restore its name in [MeshService].");
        }

        (_services, _loggedServices, _alarmedServices) = (services, confirmed, alarmed);
    }

    private void ReportSubscriptions(HashSet<Subscription> subscriptions)
    {
        var confirmed = subscriptions.Intersect(_subscriptions).ToHashSet();
        foreach (var subscription in confirmed.Except(_loggedSubscriptions))
        {
            node.Log.SubscriptionsUnused(subscription.Service, subscription.Topic);
        }

        (_subscriptions, _loggedSubscriptions) = (subscriptions, confirmed);
    }
}
