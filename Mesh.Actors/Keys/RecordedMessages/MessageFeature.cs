using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Provides <see cref="IMessages"/>.</summary>
internal sealed class MessageFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings =>
    [
        new(typeof(IMessages), ServiceNeeds.Store, _ => (in call) => MessagePart.Get(call.Work).Recorder) { ActsOnlyThroughCommit = true },
    ];

    public void OnKeyDeleted(UnitOfWork work)
    {
        if (work.Target is IKeyOutbox outbox && outbox.CreateDeletion() is { } cancellation)
        {
            MessagePart.Get(work).OnKeyDeleted(cancellation);
        }
    }
}

/// <summary>The messages and events of one call. They enter the key's outbox only if the call's changes are accepted.</summary>
internal sealed class MessagePart : WorkPart
{
    private (int Position, OutgoingMessage Cancellation, List<Guid> SentLater)? _deletion;

    private MessagePart(UnitOfWork work)
    {
        Outbox = (IKeyOutbox)work.Target;
        Messages = new(work.Access, Outbox.Settings)
        {
            IsOneWay = Outbox.IsRunningOneWayMessage,
            Answer = Outbox.RunningAnswer,
            Incoming = Outbox.RunningMessage,
            IsDelayed = Outbox.IsRunningDelayedMessage,
        };
        Recorder = new(Outbox.Settings, Messages) { Sender = new(work.Contract.Name, work.Key) };
    }

    public MessageRecorder Recorder { get; }

    public IKeyOutbox Outbox { get; }

    public RequestMessages Messages { get; }

    /// <summary>Requires <see cref="ServiceNeeds.Store"/> or <see cref="ServiceNeeds.Topics"/>.</summary>
    public static MessagePart Get(UnitOfWork work) => work.GetPart(static work => new MessagePart(work));

    /// <summary>The cancellation follows the call's earlier messages, so it spares what the call sends afterward.</summary>
    public void OnKeyDeleted(OutgoingMessage cancellation) => _deletion = (Messages.Count, cancellation, []);

    /// <summary>Records a delayed message or a job that the call sends to its own key through an outbox.</summary>
    public void OnSentThroughOutbox(Guid id) => _deletion?.SentLater.Add(id);

    /// <summary>A rollback undoes the cancellation only if it undoes the deletion.</summary>
    public override Undo Mark()
    {
        var (marked, undoSends) = (_deletion, MarkSends());
        return () =>
        {
            _deletion = marked;
            undoSends();
        };
    }

    public override Undo MarkSends() => Messages.Mark();

    public override void Validate() => Messages.Validate();

    public override void Apply()
    {
        var sent = Messages.TakeAll();
        if (_deletion is { } deletion)
        {
            var cancellation = deletion.SentLater.Count == 0 ? deletion.Cancellation : Outbox.CreateDeletion([.. deletion.SentLater])!;
            sent = [.. sent.Take(deletion.Position), cancellation, .. sent.Skip(deletion.Position)];
        }

        if (sent.Length > 0)
        {
            Outbox.Send(MessageTrace.AddCurrent(sent));
        }
    }
}
