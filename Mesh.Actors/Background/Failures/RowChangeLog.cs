using Mesh.Storage.Postgres;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Logs what follows from the failure of a job or a message.</summary>
internal static class RowChangeLog
{
    public static void Write(ThrottledLog log, WorkRow message, in DeliveryFailure failure, in AttemptFacts facts, in RowChange change)
    {
        var (service, key, method) = (facts.Key.Service, facts.Key.Key, message.Method);
        var (exception, why) = (failure.Exception, failure.Detail);
        var attempts = change.Tries.IsForbidden ? facts.Before.All + 1 : change.Tries.All;
        var delay = change.KeyPause ?? change.Due - facts.Now ?? TimeSpan.Zero;
        var subject = $"{service} {method}";
        var subjectWithCause = $"{subject} {ApplicationErrors.GetKind(exception)}";
        switch (change.Action)
        {
            case RowAction.Postpone:
                log.Of($"{subject} postponed").WorkPostponed(service, key, method, delay, why);
                break;
            case RowAction.Retry:
                log.Of(subjectWithCause).MessageFailed(exception, service, method, key, delay, why);
                if (attempts >= MailRetries.PersistentFailures)
                {
                    log.Of($"{subject} keeps failing").MessageKeepsFailing(service, method, key, attempts, why);
                }

                break;
            case RowAction.CallHandler:
                log.Of(subjectWithCause).LastMessageAttemptFailed(exception, service, method, key, attempts, why);
                break;
            case RowAction.RetryHandler:
                log.Of($"{subject} handler").MessageFailed(exception, service, method, key, delay, why);
                break;
            case RowAction.Park:
                log.Of(subjectWithCause).MessageParked(exception, service, method, key, message.Seq, attempts, why);
                break;
            case RowAction.ParkAfterHandler:
                var reason = $"its failure handler {(failure.SkipsHandler ? "could not run" : "has failed")}: {why}";
                log.Of($"{subject} handler").MessageParked(exception, service, method, key, message.Seq, attempts, reason);
                break;
            case RowAction.ParkForbidden:
                log.Of(subject).MessageForbidden(message.Seq, service, method, key, why);
                break;
        }
    }
}
