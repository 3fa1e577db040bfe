using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>What a request to a workflow instance adds to its commit, besides the instance and its history.</summary>
/// <param name="work">The request's unit of work.</param>
/// <param name="reminders">The reminders of the instance's key.</param>
internal sealed class WorkflowCommit(UnitOfWork work, RequestReminders reminders)
{
    /// <summary>The features that the service of a workflow uses.</summary>
    public static KeyFeatures Features { get; } = BuiltInFeatures.All.With(new Feature());

    /// <summary>The outbox for messages, answers and events.</summary>
    public RequestMessages Messages { get; } = MessagePart.Get(work).Messages;

    /// <summary>Wakes the instance.</summary>
    public RequestReminders Reminders => reminders;

    /// <inheritdoc cref="UnitOfWork.OnCommitted"/>
    public void OnCommitted(Action action) => work.OnCommitted(action);

    private sealed class Feature : IKeyFeature
    {
        public IEnumerable<ParameterBinding> Bindings =>
            [new(typeof(WorkflowCommit), ServiceNeeds.Store | ServiceNeeds.Topics, Bind) { ActsOnlyThroughCommit = true }];

        private static ParameterFactory Bind(ParameterSite site)
        {
            var prototype = RequestReminders.Of(site.Contract);
            return (in call) => new WorkflowCommit(call.Work, ReminderPart.Get(call.Work).GetReminders(prototype));
        }
    }
}
