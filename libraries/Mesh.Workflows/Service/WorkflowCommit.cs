using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>What a request to a workflow instance or a limit adds to its commit, besides its state and its collections.</summary>
/// <param name="work">The request's unit of work.</param>
/// <param name="reminders">The reminders of the instance's key.</param>
/// <param name="transient">Sends transient events.</param>
internal sealed class WorkflowCommit(UnitOfWork work, RequestReminders reminders, TransientPublisher transient)
{
    /// <summary>The features that the service of a workflow uses.</summary>
    public static KeyFeatures Features { get; } = BuiltInFeatures.All.With(new Feature());

    /// <summary>The outbox for messages, answers and events.</summary>
    public RequestMessages Messages { get; } = MessagePart.Get(work).Messages;

    /// <summary>Wakes the instance.</summary>
    public RequestReminders Reminders => reminders;

    /// <inheritdoc cref="UnitOfWork.TimeLeft"/>
    public TimeSpan TimeLeft => work.TimeLeft;

    /// <inheritdoc cref="UnitOfWork.OnCommitted"/>
    public void OnCommitted(Action action) => work.OnCommitted(action);

    /// <summary>Adds a message to the commit.</summary>
    public void Send(OutgoingMessage message) => Messages.Add(message, "Messages cannot be sent");

    /// <summary>Adds a message or an event to the commit. An event of a transient topic is published after the commit instead.</summary>
    public void Send(TurnMessage message)
    {
        if (message.Event is { } published && transient.Topics.IsDeclared(published.To.Topic))
        {
            TransientEventPart.Add(work, transient, published.To, published.Json);
            return;
        }

        Send(message.Stored);
    }

    private sealed class Feature : IKeyFeature
    {
        public IEnumerable<ParameterBinding> Bindings =>
            [new(typeof(WorkflowCommit), ServiceNeeds.Store | ServiceNeeds.Topics, Bind) { ActsOnlyThroughCommit = true }];

        private static ParameterFactory Bind(ParameterSite site)
        {
            var prototype = RequestReminders.CreatePrototype(site.Contract);
            var transient = site.Services.GetRequiredService<TransientPublisher>();
            return (in call) => new WorkflowCommit(call.Work, ReminderPart.Get(call.Work).GetReminders(prototype), transient);
        }
    }
}
