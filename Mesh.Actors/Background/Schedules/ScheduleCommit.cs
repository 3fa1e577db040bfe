using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>What a request to a schedule's key adds to its commit, besides the state.</summary>
internal sealed class ScheduleCommit(UnitOfWork work, RequestReminders reminders)
{
    private const string Reminder = "next";

    /// <summary>The features that <see cref="ScheduleService"/> uses.</summary>
    public static KeyFeatures Features { get; } = BuiltInFeatures.All.With(new Feature());

    /// <summary>Sets the key's only reminder, unless it already has that time.</summary>
    public void WakeAt(DateTimeOffset time)
    {
        if (reminders.Current.All.GetValueOrDefault(Reminder)?.Due != time)
        {
            reminders.Set(Reminder, time, new StoredCall("$wake", "{}"u8.ToArray()));
        }
    }

    /// <exception cref="InvalidOperationException">The receiver has no mailboxes.</exception>
    public void Send(OutgoingMessage message)
    {
        var messages = MessagePart.Get(work).Messages;
        if (messages.ValidateReceiver(message.To.Service) is { } error)
        {
            throw new InvalidOperationException(error);
        }

        messages.Add(message, "Messages cannot be sent");
    }

    /// <inheritdoc cref="UnitOfWork.OnCommitted"/>
    public void OnCommitted(Action action) => work.OnCommitted(action);

    private sealed class Feature : IKeyFeature
    {
        public IEnumerable<ParameterBinding> Bindings => [new(typeof(ScheduleCommit), ServiceNeeds.Store, Bind)];

        private static ParameterFactory Bind(ParameterSite site)
        {
            var prototype = RequestReminders.CreatePrototype(site.Contract);
            return (in call) => new ScheduleCommit(call.Work, ReminderPart.Get(call.Work).GetReminders(prototype));
        }
    }
}
