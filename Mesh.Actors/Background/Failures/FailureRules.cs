using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Decides when a service's <see cref="IFailedMessageHandler"/> runs, and what it learns. Pure.</summary>
/// <remarks>
/// No flag is stored. A message is due for the handler if it is due although its attempts would park it.
/// </remarks>
internal static class FailureRules
{
    /// <summary>Returns whether the next step of a message is the handler. A handler that keeps crashing its process is skipped.</summary>
    public static bool IsHandlerDue(MessageTries tries, MailRetries retries) =>
        retries.IsExhausted(tries.Failures) ? tries.UnknownEnds < MailRules.CrashLimit : tries.UnknownEnds == MailRules.CrashLimit;

    /// <summary>Describes a message for which <see cref="IsHandlerDue"/> is true.</summary>
    public static FinalFailure Describe(WorkRow message, MessageTries tries, MailRetries retries, DateTimeOffset now)
    {
        var stored = message.Error;
        if (!retries.IsExhausted(tries.Failures))
        {
            var crash = DeliveryFailure.CrashedProcesses;
            return new(FailedMessageCause.Crashed, tries.All, crash.ToStored(now).After(stored, hasUnknownEnd: true), crash);
        }

        var error = stored ?? DeliveryFailure.NoAttemptsLeft.ToStored(now);
        var cause = error switch
        {
            { HasTimedOut: true } => FailedMessageCause.TimedOut,
            { HasUnknownEnd: true } => FailedMessageCause.Crashed,
            _ => FailedMessageCause.Failed,
        };
        return new(cause, tries.Failures, error, DeliveryFailure.NoAttemptsLeft);
    }
}

/// <summary>Why a message is not retried.</summary>
/// <param name="Cause">See <see cref="FailedMessage.Cause"/>.</param>
/// <param name="Attempts">See <see cref="FailedMessage.Attempts"/>.</param>
/// <param name="Error">The last error.</param>
/// <param name="Unhandled">The failure with which the message is parked if the handler returns false.</param>
internal sealed record FinalFailure(FailedMessageCause Cause, int Attempts, StoredFailure Error, DeliveryFailure Unhandled)
{
    /// <summary>Returns the answer for a workflow that waits. Callers can see the answer, so it has only the type of the error.</summary>
    public OutgoingMessage CreateAnswer(ReplyAddress address, string service, string method)
    {
        var cause = Error.ExceptionType is { } type ? $" with {type}" : "";
        return address.CreateFailure("message-failed", $"The call of {service}/{method} has failed in attempt {Attempts}{cause}.", details: default);
    }
}
