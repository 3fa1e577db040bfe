using System.Runtime.CompilerServices;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Workflows;
using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>What the inbox and the outbox share: recording messages outside a key's commit, and their limits. Thread-safe.</summary>
/// <param name="store">The node's store.</param>
/// <param name="contextTypes">The registered context types.</param>
internal sealed class ExternalMessages(NodeStore store, ContextTypes contextTypes)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>A count that takes longer is skipped.</summary>
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Creates the exception for a send that has stored nothing, and that may succeed later.</summary>
    public static MeshException Rejected(Reason reason, string detail) =>
        new(EnumNames.Of(reason), $"Failed to send messages: {detail}", Outcome.Rejected, reason) { RetryAfter = RetryAfter };

    /// <summary>Refuses a send in a stateful method. That send would look atomic with the key's state, and would not be.</summary>
    /// <param name="operation">The API that the application has used.</param>
    public static void ThrowIfInStatefulMethod(string operation)
    {
        if (RunningCall.Own is { } call && StepFlow.Current is null)
        {
            throw new InvalidOperationException(
                $"Cannot use {operation} in a method of the stateful service '{call.Service}': the messages would be sent even if the "
                + "method fails, and again when it is retried. Take IMessages or IEvents in the service's constructor instead.");
        }
    }

    /// <summary>Returns the open store.</summary>
    /// <exception cref="InvalidOperationException">The node has no store.</exception>
    /// <exception cref="MeshException">The store is not open.</exception>
    public StateStore GetStore()
    {
        var connection = store.Connection;
        if (connection.Provider is null)
        {
            throw new InvalidOperationException(
                "Cannot send durable messages, because this node has no store. Set mesh.state.postgres, or set mesh.state.store = sqlite "
                + "if all nodes run on one machine. If the node has no stateful service, also set mesh.state.always-open = on.");
        }

        return connection.IsOpen
            ? connection.Store
            : throw Rejected(
                Reason.StoreUnavailable,
                $"the node's store is not open: {connection.WaitReason ?? "the host has not started, or has stopped"}.");
    }

    /// <summary>Returns an object that passes each message to a delegate.</summary>
    public IOutgoingMessages CreateRecorder(RequestContext? context, Action<OutgoingMessage> add) =>
        new OutgoingMessages(store, contextTypes, context, add);

    /// <summary>Runs the application's delegate, and returns its messages in their order.</summary>
    /// <param name="write">The delegate.</param>
    /// <param name="context">The values to add to the current context; null for none.</param>
    public OutgoingMessage[] Record(Action<IOutgoingMessages> write, RequestContext? context)
    {
        ArgumentNullException.ThrowIfNull(write);
        if (write.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
        {
            throw new ArgumentException(
                "Cannot send messages from an async lambda: those after its first await would be lost. Await the values before the lambda.",
                nameof(write));
        }

        var batch = new Batch();
        try
        {
            write(CreateRecorder(context, batch.Add));
        }
        finally
        {
            batch.HasEnded = true;
        }

        return [.. batch.Messages];
    }

    /// <exception cref="MeshException">The mailbox of a receiver is full.</exception>
    public async ValueTask ThrowIfMailboxFullAsync(IEnumerable<OutgoingMessage> messages, bool mayHoldConnection = true)
    {
        var timeout = store.Deadlines.At(store.Clock.Monotonic() + CountTimeout);
        var receivers = messages.Select(message => message.To);

        // The sender's transaction may hold the pooler's last connection.
        var full = mayHoldConnection && GetStore().ApplicationTables is { IsPooled: true }
            ? store.Mailboxes.ValidateWithoutWaiting(GetStore(), receivers, MailRules.MailboxLimit)
            : await store.Mailboxes.ValidateAsync(GetStore(), receivers, MailRules.MailboxLimit, timeout).ConfigureAwait(false);
        if (full is not null)
        {
            throw Rejected(Reason.Overloaded, full);
        }
    }

    /// <summary>Returns the log for warnings about a message. It limits repeated warnings for each service.</summary>
    public ILogger GetLog(OutgoingMessage message) => store.Log.Of(message.To.Service);

    /// <summary>Notifies the receivers of messages that are stored.</summary>
    public void Notify(IReadOnlyList<OutgoingMessage> messages) => store.Notices?.Add(messages);

    private sealed class Batch
    {
        private long _bytes;

        public List<OutgoingMessage> Messages { get; } = [];

        public bool HasEnded { get; set; }

        public void Add(OutgoingMessage message)
        {
            if (HasEnded)
            {
                throw new InvalidOperationException(
                    "Cannot send a message after its lambda has returned. Do not keep the lambda's argument for later use.");
            }

            _bytes += message.Body.Length;
            if (Messages.Count == RequestMessages.MaxMessages || _bytes > RequestMessages.MaxTotalBytes)
            {
                throw new InvalidOperationException(
                    $"Cannot send {Messages.Count + 1} messages with {_bytes} bytes at once; the maximum is {RequestMessages.MaxMessages} "
                    + $"messages and events with {RequestMessages.MaxTotalBytes} bytes. Send them in several batches.");
            }

            Messages.Add(message);
        }
    }
}
