using Mesh.Storage;

namespace Mesh.Capabilities;

/// <summary>Provides <see cref="IMessages"/>.</summary>
internal sealed class MessageFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(IMessages), ServiceNeeds.Store, _ => (in call) => MessagePart.Get(call.Work).Recorder) { ActsOnlyThroughCommit = true },
    ];

    public void OnKeyDeleted(UnitOfWork work)
    {
        if (work.Target is IKeyOutbox outbox && outbox.CreateCancellations() is { Length: > 0 } cancellations)
        {
            MessagePart.Get(work).OnKeyDeleted(cancellations);
        }
    }
}

/// <summary>The messages and events of one call. They enter the key's outbox only if the call's changes are accepted.</summary>
internal sealed class MessagePart : WorkPart
{
    private (int Position, OutgoingMessage[] Cancellations)? _deletion;

    private MessagePart(UnitOfWork work)
    {
        Outbox = (IKeyOutbox)work.Target;
        Messages = new(work.Access, Outbox.Settings)
        {
            IsOneWay = Outbox.IsRunningOneWayMessage,
            Answer = Outbox.RunningAnswer,
            Incoming = Outbox.RunningMessage,
        };
        Recorder = new(Outbox.Settings, Messages) { Sender = new(work.Contract.Name, work.Key) };
    }

    public MessageRecorder Recorder { get; }

    public IKeyOutbox Outbox { get; }

    public RequestMessages Messages { get; }

    /// <summary>Requires <see cref="ServiceNeeds.Store"/> or <see cref="ServiceNeeds.Topics"/>.</summary>
    public static MessagePart Get(UnitOfWork work) => work.GetPart(static work => new MessagePart(work));

    /// <summary>The cancellations follow the call's earlier messages, so they spare what the call sends afterward.</summary>
    public void OnKeyDeleted(OutgoingMessage[] cancellations) => _deletion = (Messages.Count, cancellations);

    /// <summary>A rollback undoes the cancellations only if it undoes the deletion.</summary>
    public override Undo Mark()
    {
        var (marked, undoSends) = (_deletion, MarkSends());
        return () =>
        {
            _deletion = marked;
            return undoSends();
        };
    }

    public override Undo MarkSends() => Messages.Mark();

    public override void Apply()
    {
        var sent = Messages.TakeAll();
        if (_deletion is { } deletion)
        {
            sent = [.. sent.Take(deletion.Position), .. deletion.Cancellations, .. sent.Skip(deletion.Position)];
        }

        if (sent.Length > 0)
        {
            Outbox.Send(MessageTrace.AddCurrent(sent));
        }
    }
}
