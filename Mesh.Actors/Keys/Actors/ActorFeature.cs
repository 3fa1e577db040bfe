using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Provides <see cref="IActors"/>.</summary>
internal sealed class ActorFeature : IKeyFeature
{
    public IEnumerable<ParameterBinding> Bindings => [new(typeof(IActors), ServiceNeeds.UnitOfWork, Bind) { ActsOnlyThroughCommit = true }];

    private static ParameterFactory Bind(ParameterSite site) => (in call) =>
    {
        var context = call.Context;
        return call.Work.GetPart(work => new TellPart(work, context, site.Services));
    };

    private static bool IsForMediator(object message) => message is Publish or PublishWithAck or Send or SendToAll;

    /// <summary>The messages of one call. Thread-safe.</summary>
    private sealed class TellPart(UnitOfWork work, RequestContext? context, IServiceProvider services) : WorkPart, IActors
    {
        private readonly List<(ICanTell Receiver, object Message, IActorRef? Sender)> _messages = [];

        public void Tell(ICanTell receiver, object message, IActorRef? sender = null)
        {
            ArgumentNullException.ThrowIfNull(receiver);
            ArgumentNullException.ThrowIfNull(message);
            lock (work.Access)
            {
                work.Access.ThrowIfReadOnly("IActors cannot be used");
                _messages.Add((receiver, message, sender));
            }
        }

        public override Undo MarkSends()
        {
            var count = _messages.Count;
            return () =>
            {
                lock (work.Access)
                {
                    _messages.RemoveRange(count, _messages.Count - count);
                }
            };
        }

        public override void Apply()
        {
            if (_messages.Count > 0)
            {
                var gate = services.GetRequiredService<TellGate>();
                var needsSubscribers = _messages.Exists(one => IsForMediator(one.Message));
                work.Target.AfterCommit(() => gate.Pass(SendAll, needsSubscribers));
            }
        }

        /// <summary>Calls of several users can share a commit, and a route passes on the context in which it gets a message.</summary>
        private void SendAll()
        {
            using (CallersContext.Hide())
            {
                AmbientContext.Run(context, () => _messages.ForEach(one => Send(one.Receiver, one.Message, one.Sender)));
            }
        }

        private void Send(ICanTell receiver, object message, IActorRef? sender)
        {
            try
            {
                receiver.Tell(message, sender);
            }
            catch (Exception exception) // a router runs the application's code in Tell, and the call has already committed
            {
                var (service, type) = (work.Contract.Name, TypeNames.Of(message.GetType()));
                services.GetRequiredService<NodeContext>().ThrottledLog.Of($"{service} {type}").TellFailed(type, work.Key, service, exception);
            }
        }
    }
}
