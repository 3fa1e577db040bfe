namespace Mesh;

/// <summary>Sets the attempts and the timeout for the messages, events and reminders of one method.</summary>
/// <remarks>
/// Put the attribute on the method of the service's class. A node fails at startup if the attribute is on a contract, or if a value is out
/// of range. An unset value comes from the service's settings. The attribute does not affect calls and timers.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MessageOptionsAttribute : Attribute
{
    /// <summary>
    /// Gets or sets the number of attempts, including the first: 1 to 99, or <c>ServiceSettings.UnlimitedAttempts</c>. The value replaces
    /// both <c>message-attempts</c> and <c>reminder-attempts</c>.
    /// </summary>
    public int MaxAttempts
    {
        get => GivenAttempts ?? 0;
        set => GivenAttempts = value;
    }

    /// <summary>Gets or sets the time limit of one attempt: 1 to 86,400 seconds. The value replaces <c>background-timeout</c>.</summary>
    /// <remarks>
    /// If the key moves to another node, as in a deployment, the method is canceled 20 seconds later and starts again without using an
    /// attempt. Without a store, <c>mesh.requests.max-deadline</c> also limits the method of an event.
    /// </remarks>
    public int TimeoutSeconds
    {
        get => GivenSeconds ?? 0;
        set => GivenSeconds = value;
    }

    /// <summary>
    /// Gets or sets whether a job that is enqueued during an attempt with its chosen ID always runs after that attempt. The default is true.
    /// </summary>
    /// <remarks>If it is false, Mesh drops such a job if it has the same method, arguments and caller as the running job.</remarks>
    public bool UniqueOnlyWhileWaiting { get; set; } = true;

    internal int? GivenAttempts { get; private set; }

    internal int? GivenSeconds { get; private set; }

    internal TimeSpan? Timeout => GivenSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
}
