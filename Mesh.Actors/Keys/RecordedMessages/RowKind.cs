using Mesh.Contracts;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>What a row of a mailbox is. Nothing stores the kind: <see cref="RowKinds"/> derives it from the key and the call.</summary>
internal enum RowKind
{
    /// <summary>A message or an event. That includes a later message to the key of a job.</summary>
    Message,

    /// <summary>A message that becomes a reminder until it is due.</summary>
    DelayedMessage,

    /// <summary>The cancellation of a job, or of a delayed message.</summary>
    Cancellation,

    /// <summary>A job without a delay, whose ID Mesh has chosen.</summary>
    Job,

    /// <summary>A job that is delayed, or whose ID the application has chosen.</summary>
    DeferredJob,

    /// <summary>One run of a schedule. Only its key runs it.</summary>
    ScheduledRun,
}

/// <summary>Gives each row its <see cref="RowKind"/>. Pure.</summary>
internal static class RowKinds
{
    public static bool IsJob(this RowKind kind) => kind is RowKind.Job or RowKind.DeferredJob or RowKind.ScheduledRun;

    public static RowKind Classify(DurableKey key, DecodedMessage message)
    {
        if (message.IsDeferredJob)
        {
            return RowKind.DeferredJob;
        }

        if (message.Kind != MessageKind.Call)
        {
            return message.Kind == MessageKind.Delayed ? RowKind.DelayedMessage : RowKind.Cancellation;
        }

        if (message.Call is not { ReplyTo: null, IsFollowUp: false } call)
        {
            return RowKind.Message;
        }

        var kind = ClassifyKey(key, call.Context);
        var isApplicationCall = kind != RowKind.Message && !message.IsSystem && message.ReminderCallName is null
            && EventMethod.TopicOf(call.Method) is null;
        return isApplicationCall ? kind : RowKind.Message;
    }

    /// <summary>Returns the kind of row for which Mesh has created a key; <see cref="RowKind.Message"/> for any other key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="context">The context of a call to the key. It names the schedule of a run.</param>
    public static RowKind ClassifyKey(DurableKey key, RequestContext? context)
    {
        if (JobRows.IsGeneratedKey(key.Key))
        {
            return RowKind.Job;
        }

        return ScheduledRuns.FindDueTime(context, key.Service, key.Key) is null ? RowKind.Message : RowKind.ScheduledRun;
    }

    /// <summary>Returns how a workflow treats a row. It keeps a delayed start as a reminder, where its cancellation finds that start.</summary>
    public static RowKind InWorkflow(this RowKind kind) => kind switch
    {
        RowKind.DeferredJob => RowKind.DelayedMessage,
        RowKind.ScheduledRun => RowKind.Message,
        _ => kind,
    };
}
