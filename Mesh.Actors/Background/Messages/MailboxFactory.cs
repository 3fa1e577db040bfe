using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Creates the objects that run the messages and reminders of one stored key. Thread-safe.</summary>
internal sealed class MailboxFactory(
    NodeContext node,
    StoreConnection connection,
    MessageCall calls,
    JobDelivery jobs,
    BatchCheck check,
    JobCounts jobCounts,
    LeaseClock leaseClock,
    MailNotices notices,
    ConnectionBudget budget,
    Suspects suspects,
    ParkGrace parkGrace,
    ServiceVersions versions)
{
    public MailboxTurns CreateTurns(IMailboxScope context)
    {
        return new(context.Key, context.Served, context.Clock, context.Log)
        {
            Budget = context.UsesTables ? budget : null,
            Ahead = new(context.Key, context.Served, context.Store.Resumption),
            Notices = notices,
            MethodTimeout = context.LongestTimeout,
        };
    }

    public MailProcessors CreateProcessors(IMailboxScope context, MailboxTurns turns)
    {
        var gate = new SuspectGate(suspects, turns.RequestAsync, context.Clock, context.Store.Resumption, context.Stopping);
        var mailbox = CreateMailbox(context, turns.Ahead, lease: null);
        var messages = new MessageProcessor(context, gate, mailbox, turns.Ahead, calls, jobs, check, parkGrace, versions);
        return new(messages, new(context, gate) { Jitter = node.Jitter, Counts = node.Retries }, gate);
    }

    public StoredMailbox CreateMailbox(IAttemptScope context, TakeAhead? ahead, JobLease? lease)
    {
        return new(connection, context.Key, context.Served, context.Clock, context.Log, context.Stopping)
        {
            Ahead = ahead,
            Lease = lease,
            LeaseClock = leaseClock,
            Jitter = node.Jitter,
            Counts = node.Retries,
            JobCounts = jobCounts,
            Class = context.Service.Class,
            StoresExceptions = context.Settings.StoresExceptions,
        };
    }
}

/// <summary>The processors of one key, and the gate that they share.</summary>
internal sealed record MailProcessors(MessageProcessor Messages, ReminderProcessor Reminders, SuspectGate SuspectGate);
