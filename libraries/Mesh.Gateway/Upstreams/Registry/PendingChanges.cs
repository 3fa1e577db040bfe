using System.Collections.Immutable;
using Akka.Actor;

namespace Mesh.Upstreams;

/// <summary>Changes that were asked for and are not answered yet. Not thread-safe.</summary>
internal sealed class PendingChanges
{
    private readonly Dictionary<string, InstanceEntry> _instances = [];
    private readonly List<PendingChange> _confirmed = [];

    /// <summary>Whether another server has the id of one of these instances, or gets it by a pending change.</summary>
    /// <param name="changes">The changes, which were checked against an earlier view.</param>
    /// <param name="view">The present view.</param>
    public bool IsTaken(ImmutableArray<UpstreamChange> changes, UpstreamView view) => changes.Any(change =>
        change is { Replaces: false, Entry: InstanceEntry { Instance: var instance } }
        && (_instances.GetValueOrDefault(change.Key)?.Instance
            ?? view.Find(instance.Service)?.Instances.FirstOrDefault(placed => placed.Instance.Id == instance.Id)?.Instance) is { } other
        && other.Address != instance.Address);

    /// <summary>Adds changes that are made together.</summary>
    /// <param name="sender">The actor that requested them.</param>
    /// <param name="changes">At least one.</param>
    /// <param name="isHeartbeat">Whether they change no route.</param>
    public PendingChange Begin(IActorRef sender, ImmutableArray<UpstreamChange> changes, bool isHeartbeat = false)
    {
        foreach (var change in changes)
        {
            if (!isHeartbeat && change.Entry is InstanceEntry instance)
            {
                _instances[change.Key] = instance;
            }
        }

        return new(sender, changes, isHeartbeat);
    }

    /// <summary>Records that this node knows of the changes, and will route by them next.</summary>
    public void Confirm(PendingChange change) => _confirmed.Add(change);

    /// <summary>Answers the changes that this node routes by.</summary>
    public void AnswerConfirmed()
    {
        foreach (var change in _confirmed)
        {
            change.Answer();
            foreach (var one in change.Changes)
            {
                _instances.Remove(one.Key);
            }
        }

        _confirmed.Clear();
    }
}

/// <summary>Changes that are made together: collects their results, and answers with the worst.</summary>
internal sealed class PendingChange(IActorRef sender, ImmutableArray<UpstreamChange> changes, bool isHeartbeat)
{
    private int _left = changes.Length;

    public ImmutableArray<UpstreamChange> Changes => changes;

    /// <summary>Whether the changes change no route, so that the answer waits for nothing.</summary>
    public bool IsHeartbeat => isHeartbeat;

    /// <summary>The worst result so far.</summary>
    public ChangeResult Result { get; private set; }

    /// <summary>Takes a result, and returns whether it was the last.</summary>
    public bool Take(ChangeResult end)
    {
        Result = end > Result ? end : Result;
        return --_left == 0;
    }

    public void Answer() => sender.Tell(Result);
}
