using System.Runtime.CompilerServices;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>A message that has been recorded for the inbox or an outbox.</summary>
/// <param name="Message">The message.</param>
/// <param name="Check">The authorization that must pass before the message is stored; null for none.</param>
internal readonly record struct PendingMessage(OutgoingMessage Message, SendCall? Check)
{
    /// <summary>The call, without the trace and the checks that <see cref="Message"/> also has.</summary>
    public StoredCall Call { get; init; }

    /// <summary>The method that the application has called; null for an event or a cancellation.</summary>
    public ContractMethod? Method { get; init; }

    /// <summary>The discriminator of an event that has a derived type; otherwise null.</summary>
    public string? EventType { get; init; }
}

/// <summary>What the inbox and the outbox share: recording messages, and admitting them before they are stored. Thread-safe.</summary>
/// <param name="store">The store.</param>
/// <param name="settings">The checks of the recorder.</param>
/// <param name="authorization">Applies <c>[Authorize]</c>.</param>
/// <param name="clock">The clock of timeouts.</param>
internal sealed class ExternalMessages(SenderStore store, OutboxSettings settings, SendAuthorization authorization, TimeProvider clock)
{
    /// <summary>The time limit for counting the messages in a mailbox. A count that takes longer is skipped.</summary>
    private static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(1);

    private readonly SharedDeadlines _deadlines = new(clock);

    public SenderStore Store => store;

    /// <summary>Refuses a stateful method's send outside its commit. That send would only look atomic with the key's state.</summary>
    /// <param name="operation">The API that the application has used.</param>
    /// <param name="remedy">What to do, besides using <see cref="IMessages"/>.</param>
    public static void ThrowIfInStatefulMethod(string operation, string remedy = "")
    {
        if (RunningCall.Own is { IsStateless: false } call && StepFlow.Current is null)
        {
            throw new InvalidOperationException(
                $"Cannot use {operation} outside the commit of the stateful service '{call.Service}': the messages would be sent even if "
                + $"the method fails. Take IMessages or IEvents in the service's constructor{remedy}.");
        }
    }

    /// <summary>Returns an object that passes each message to a delegate.</summary>
    /// <param name="context">The values to add to the current context; null for none.</param>
    /// <param name="sender">The key whose commit stores the messages; null outside a key.</param>
    /// <param name="add">Receives each message.</param>
    /// <param name="chooseJobKey">Chooses the keys of jobs; null for new keys.</param>
    public IOutgoingMessages CreateRecorder(
        RequestContext? context, DurableKey? sender, Action<PendingMessage> add, ChooseJobKey? chooseJobKey = null) =>
        new MessageRecorder(settings, new Destination(store, settings, sender is null ? authorization : null, add))
        {
            Context = context,
            Sender = sender,
            ChooseJobKey = chooseJobKey ?? JobKeys.Unique,
        };

    /// <summary>Runs the application's delegate, and returns its messages in their order.</summary>
    public List<PendingMessage> Record(
        Action<IOutgoingMessages> write, RequestContext? context, DurableKey? sender = null, ChooseJobKey? chooseJobKey = null)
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
            write(CreateRecorder(context, sender, batch.Add, chooseJobKey));
        }
        finally
        {
            batch.HasEnded = true;
        }

        return batch.Messages;
    }

    /// <summary>Runs the checks that need to wait. Every message from outside a key must pass here before it is stored.</summary>
    /// <exception cref="MeshException">A policy refuses a message, or the mailbox of a receiver is full.</exception>
    public async ValueTask AdmitAsync(StateStore open, IReadOnlyList<PendingMessage> messages, bool mayHoldConnection)
    {
        foreach (var (_, check) in messages)
        {
            if (check is not null)
            {
                await check.AuthorizeAsync().ConfigureAwait(false);
            }
        }

        var timeout = _deadlines.At(clock.Monotonic() + CountTimeout);
        var receivers = MailboxLimits.SelectReceivers(messages.Select(pending => pending.Message));

        // The sender's transaction may hold the pooler's last connection. A reset holds all of the store's connections.
        var full = open.IsResetting || (mayHoldConnection && open.ApplicationTables is { IsPooled: true })
            ? store.Mailboxes.ValidateWithoutWaiting(open, receivers, MailboxLimits.ForCalls)
            : await store.Mailboxes.ValidateAsync(open, receivers, MailboxLimits.ForCalls, timeout).ConfigureAwait(false);
        if (full is not null)
        {
            throw SenderStore.Rejected(Reason.Overloaded, full);
        }
    }

    /// <summary>Returns the log for warnings about a message. It limits repeated warnings for each service.</summary>
    public ILogger GetLog(OutgoingMessage message) => settings.Log.Of(message.To.Service);

    private sealed class Destination(SenderStore store, OutboxSettings settings, SendAuthorization? authorization, Action<PendingMessage> add)
        : IMessageDestination
    {
        public void Add(DurableKey to, StoredCall call, RecordedCall? source) => add(Prepare(to, call, source));

        public void AddEvent(DurableKey to, StoredCall call, Type type) =>
            add(Prepare(to, call, source: null) with { EventType = EventCheck.FindDiscriminator(type, settings.Json) });

        private PendingMessage Prepare(DurableKey to, StoredCall call, RecordedCall? source)
        {
            store.CheckReceiver(to.Service);
            var (stored, check) = authorization?.Prepare(to, call, source) ?? (call, null);
            return new(MessageTrace.AddCurrent([stored.ToMessage(to)]).Single(), check)
            {
                Call = call,
                Method = source?.Source.Method,
            };
        }
    }

    private sealed class Batch
    {
        private long _bytes;

        public List<PendingMessage> Messages { get; } = [];

        public bool HasEnded { get; set; }

        public void Add(PendingMessage pending)
        {
            if (HasEnded)
            {
                throw new InvalidOperationException(
                    "Cannot send a message after its lambda has returned. Do not keep the lambda's argument for later use.");
            }

            _bytes += pending.Message.Body.Length;
            RequestMessages.ThrowIfTooMany(Messages.Count + 1, _bytes);
            Messages.Add(pending);
        }
    }
}
