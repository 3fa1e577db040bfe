namespace Mesh.Contracts;

/// <summary>What a request asks a key to do. The node that runs the request decides this once, before it queues the request.</summary>
/// <remarks>The kind is never sent or stored, so a caller can reach only the kinds that are derived from the payload.</remarks>
internal enum RequestKind : byte
{
    /// <summary>A call that may change the key. Derived from the payload.</summary>
    Call,

    /// <summary>A call that only reads the key. Derived from the payload.</summary>
    ReadOnlyCall,

    /// <summary>Tells a stored key that it may have messages or due reminders. Derived from the payload, and harmless.</summary>
    MailboxNotification,

    /// <summary>Tells a stored key that another writer may have changed it. Derived from the payload, and harmless.</summary>
    Refresh,

    /// <summary>An operator's change of a stored key's reminders. Derived from the payload, and rejected from HTTP callers.</summary>
    ReminderChange,

    /// <summary>The turn in which a stored key runs its messages and reminders. Only the key itself creates this kind.</summary>
    MailboxTurn,

    /// <summary>The call of a stored message. Only a mailbox turn creates this kind.</summary>
    Message,

    /// <summary>The call of a reminder. Only a mailbox turn creates this kind.</summary>
    Reminder,

    /// <summary>The call of an event's method. Derived from the method name of a call or a message.</summary>
    Event,

    /// <summary>The turn in which a key runs one timer that is due. Only the key itself creates this kind.</summary>
    TimerTurn,

    /// <summary>The call of a timer. Only a timer turn creates this kind.</summary>
    Timer,

    /// <summary>Activates a key that has asked to be kept active, without a call. Only the key's node creates this kind.</summary>
    Activation,

    /// <summary>Runs a key's deactivation hook after its last request. Only the key itself creates this kind.</summary>
    Deactivation,
}

/// <summary>Groups request kinds.</summary>
internal static class RequestKindExtensions
{
    /// <summary>Whether requests of this kind run beside the key's other requests instead of waiting in its queue.</summary>
    public static bool IsReadOnly(this RequestKind kind) =>
        kind is RequestKind.ReadOnlyCall or RequestKind.MailboxNotification or RequestKind.Refresh;

    /// <summary>Whether the call was recorded earlier, possibly by another version of the service. No caller waits for it.</summary>
    public static bool IsDeferred(this RequestKind kind) => kind is RequestKind.Message or RequestKind.Reminder or RequestKind.Event;

    /// <summary>Returns the kind that filters and services see.</summary>
    public static MeshCallKind ToCallKind(this RequestKind kind, bool isStream) => kind switch
    {
        RequestKind.Message => MeshCallKind.Message,
        RequestKind.Reminder => MeshCallKind.Reminder,
        RequestKind.Timer => MeshCallKind.Timer,
        RequestKind.Event => MeshCallKind.Event,
        RequestKind.Activation or RequestKind.Deactivation => MeshCallKind.Hook,
        _ => isStream ? MeshCallKind.Stream : MeshCallKind.Request,
    };
}
