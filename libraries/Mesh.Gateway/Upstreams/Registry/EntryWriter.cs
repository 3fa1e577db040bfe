using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;

namespace Mesh.Upstreams;

/// <summary>
/// Writes entries to the distributed data. The sender of a change gets its reply once this node routes by it. For one actor, which receives
/// the replicator's replies.
/// </summary>
/// <param name="node">This node's name.</param>
/// <param name="cluster">The cluster as Akka sees it.</param>
/// <param name="replicator">Keeps the distributed data.</param>
/// <param name="buckets">What this node knows, by bucket.</param>
internal sealed class EntryWriter(
    string node, Cluster cluster, IActorRef replicator, IReadOnlyDictionary<string, IImmutableDictionary<string, UpstreamEntry>> buckets)
{
    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(3);

    private readonly PendingChanges _changes = new();

    /// <summary>Writes an entry of this node's own.</summary>
    public void Put(string key, UpstreamEntry entry) => Write(EntryBuckets.Of(key), key, entry, WriteLocal.Instance, null);

    /// <summary>Writes which instances this node finds suspect.</summary>
    public void Put(SuspectsEntry suspects) => Write(EntryBuckets.OfSuspects(node), node, suspects, WriteLocal.Instance, null);

    /// <summary>Removes an entry.</summary>
    public void Remove(string key) => Write(EntryBuckets.Of(key), key, null, WriteLocal.Instance, null);

    /// <summary>Removes an entry that a node has published.</summary>
    public void Remove(KeyValuePair<string, UpstreamEntry> entry) => Write(
        entry.Value is SuspectsEntry ? EntryBuckets.OfSuspects(entry.Key) : EntryBuckets.Of(entry.Key), entry.Key, null, WriteLocal.Instance, null);

    /// <summary>Begins all changes that were asked for, or none if one does not fit.</summary>
    /// <param name="change">The changes.</param>
    /// <param name="sender">The actor that requested them.</param>
    /// <param name="nodes">The names of all nodes.</param>
    /// <param name="view">The present view.</param>
    public void Begin(UpstreamsActor.Change change, IActorRef sender, ImmutableHashSet<string> nodes, UpstreamView view)
    {
        if (_changes.IsTaken(change.Changes, view))
        {
            sender.Tell(ChangeResult.Taken);
            return;
        }

        if (change.Changes.Any(one => one.Entry is { } entry && !EntryBuckets.HasRoom(Known(one.Key), one.Key, entry)))
        {
            sender.Tell(ChangeResult.Full);
            return;
        }

        var pending = _changes.Begin(sender, change.Changes, change.IsHeartbeat);
        var keepers = nodes.Count(IsKeeper);
        IWriteConsistency consistency = keepers > 1 ? new WriteTo((keepers / 2) + 1, ConfirmationTimeout) : WriteLocal.Instance;
        foreach (var (key, entry) in change.Changes)
        {
            Write(EntryBuckets.Of(key), key, entry, consistency, pending);
        }
    }

    /// <summary>
    /// Called when the replicator has written a change. It answers a read after it has delivered all changes that it knows, and then this
    /// node can route by them: see <see cref="Confirm"/>.
    /// </summary>
    public void OnUpdated(IUpdateResponse response)
    {
        var result = response switch
        {
            UpdateSuccess => ChangeResult.Agreed,
            UpdateTimeout => ChangeResult.Local,
            _ => ChangeResult.Failed,
        };
        if (response.Request is not PendingChange change || !change.Take(result))
        {
            return;
        }

        if (change.IsHeartbeat)
        {
            change.Answer();
        }
        else
        {
            replicator.Tell(FlushChanges.Instance);
            replicator.Tell(Dsl.Get(EntryBuckets.All.First(), ReadLocal.Instance, change));
        }
    }

    /// <inheritdoc cref="PendingChanges.Confirm"/>
    public void Confirm(PendingChange change) => _changes.Confirm(change);

    /// <inheritdoc cref="PendingChanges.AnswerConfirmed"/>
    public void AnswerConfirmed() => _changes.AnswerConfirmed();

    /// <summary>Whether a node replicates upstreams. A program without a gateway doesn't, and would not answer.</summary>
    public bool IsKeeper(string name) => name == node || IsKnown(EntryKey.Gateway(name));

    /// <summary>Whether the replicator has reported an entry.</summary>
    public bool IsKnown(string key) => Known(key).ContainsKey(key);

    /// <summary>The entries of a key's bucket.</summary>
    private IImmutableDictionary<string, UpstreamEntry> Known(string key) =>
        buckets.GetValueOrDefault(EntryBuckets.Of(key).Id) ?? ImmutableDictionary<string, UpstreamEntry>.Empty;

    private void Write(
        LWWDictionaryKey<string, UpstreamEntry> bucket, string key, UpstreamEntry? entry, IWriteConsistency consistency,
        PendingChange? change) =>
        replicator.Tell(Dsl.Update(
            bucket,
            LWWDictionary<string, UpstreamEntry>.Empty,
            consistency,
            change,
            dictionary => entry is not null ? dictionary.SetItem(cluster, key, entry)
                : dictionary.ContainsKey(key) ? dictionary.Remove(cluster, key)
                : dictionary));
}
