using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Provides <see cref="IEvents"/>. Events and changes of subscriptions leave as messages, in the <see cref="MessagePart"/>.</summary>
internal sealed class EventFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings => [new(typeof(IEvents), ServiceNeeds.Topics, Bind) { ActsOnlyThroughCommit = true }];

    public void OnKeyDeleted(UnitOfWork work)
    {
        if (work.Target is IKeyOutbox)
        {
            SubscriptionPart.Get(work).Subscriptions.UnsubscribeAll();
        }
    }

    private static ParameterFactory Bind(ParameterSite site)
    {
        var transient = site.Services.GetRequiredService<TransientPublisher>();
        return (in call) =>
        {
            var work = call.Work;
            var sent = MessagePart.Get(work);
            var subscriptions = SubscriptionPart.Get(work).Subscriptions;
            return new RequestEvents(sent.Recorder, subscriptions, work.Contract, work.Key)
            {
                Work = work,
                Transient = transient,
            };
        };
    }

    /// <summary>Updates the key's own record of its subscriptions.</summary>
    private sealed class SubscriptionPart(UnitOfWork work, MessagePart sent) : WorkPart
    {
        public RequestSubscriptions Subscriptions { get; } = new(sent.Messages, new(work.Contract.Name, work.Key), sent.Outbox.Subscriptions);

        public static SubscriptionPart Get(UnitOfWork work) => work.GetPart(static work => new SubscriptionPart(work, MessagePart.Get(work)));

        public override Undo Mark() => Subscriptions.Mark();

        // The part of the messages was created first, so its rollback has already run.
        public override Undo MarkSends() => Subscriptions.MarkKept();

        public override void Apply() => sent.Outbox.Subscriptions = Subscriptions.Result;
    }
}
