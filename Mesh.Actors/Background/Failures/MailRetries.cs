using Mesh.Configuration;
using Mesh.Keys;

namespace Mesh.Background;

/// <summary>Decides whether and when a failed message, event or reminder is retried. Pure.</summary>
/// <param name="MaxAttempts">The number of failures after which the retries end; null for no limit.</param>
/// <param name="MaxDelay">The longest delay before a retry.</param>
internal readonly record struct MailRetries(int? MaxAttempts, TimeSpan MaxDelay)
{
    /// <summary>The number of failures in a row after which work that is still being retried is reported as an error.</summary>
    public const int PersistentFailures = 10;

    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);

    /// <summary>The rules for the messages and events of a service that does not change them.</summary>
    public static MailRetries Default { get; } = new(ServiceDefinition.DefaultMessageAttempts, ServiceDefinition.DefaultMaxRetryDelay);

    public static MailRetries ForMessages(ServiceDefinition service) => new(service.MessageAttempts, service.MaxRetryDelay);

    public static MailRetries ForReminders(ServiceDefinition service) => new(service.ReminderAttempts, service.MaxRetryDelay);

    /// <summary>Applies the options of a method, if it has any.</summary>
    public MailRetries With(MessageOptionsAttribute? options) => options?.GivenAttempts is { } attempts
        ? this with { MaxAttempts = attempts == MethodOptions.UnlimitedAttempts ? null : attempts }
        : this;

    public bool IsExhausted(int failures) => failures >= MaxAttempts;

    /// <summary>Returns the delay after a failure. The delay doubles with each earlier failure.</summary>
    public TimeSpan GetDelay(int earlierFailures)
    {
        var delay = FirstDelay * (1L << Math.Clamp(earlierFailures, 0, 30));
        return delay < MaxDelay ? delay : MaxDelay;
    }
}
