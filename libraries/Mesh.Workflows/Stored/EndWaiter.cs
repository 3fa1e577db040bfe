using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>An operation of another instance that waits until this instance ends. A stored format.</summary>
/// <remarks>
/// The waiting instance stores the operation as a sleep with a target, so it times out, is canceled and loses a race as any sleep does.
/// The commit that adds the sleep sends <c>$awaitEnd</c>, and a commit that removes it without an answer sends <c>$stopAwaiting</c>.
/// </remarks>
/// <param name="Service">The waiting workflow.</param>
/// <param name="Key">The waiting instance.</param>
/// <param name="Id">Identifies the operation.</param>
/// <param name="Until">When the operation times out.</param>
internal sealed record EndWaiter(string Service, string Key, string Id, DateTimeOffset Until)
{
    /// <summary>The method of the message that begins a wait.</summary>
    public const string AwaitMethod = "$awaitEnd";

    private const int MaxPhaseBytes = 64;

    /// <summary>Returns the ID of an operation that waits for an answer from another instance; null for any other operation.</summary>
    public static string? FindId(Instance instance, OpenOperation open) => open is { WaitsForEnd: true, Outcome: null }
        ? Convert.ToHexStringLower(XxHash128.Hash(Encoding.UTF8.GetBytes(
            FormattableString.Invariant($"{instance.Id}\0{open.Name}\0{open.StartedAt.UtcTicks}"))))
        : null;

    /// <summary>Returns the messages that tell other instances which waits a commit begins and abandons.</summary>
    /// <param name="own">The waiting instance.</param>
    /// <param name="before">The instance before the commit.</param>
    /// <param name="after">The instance after the commit.</param>
    /// <param name="answered">The ID of the answer that the commit consumes; null for none.</param>
    public static IEnumerable<OutgoingMessage> CreateMessages(DurableKey own, Instance before, Instance after, string? answered)
    {
        if (!before.Open.Exists(static open => open.WaitsForEnd) && !after.Open.Exists(static open => open.WaitsForEnd))
        {
            return [];
        }

        var (earlier, later) = (FindWaits(own, before), FindWaits(own, after));
        var abandoned = earlier.Where(wait => wait.Waiter.Id != answered).ExceptBy(later.Select(GetId), GetId);
        var begun = later.ExceptBy(earlier.Select(GetId), GetId);
        return abandoned.Select(wait => CreateMessage("$stopAwaiting", wait))
            .Concat(begun.Select(wait => CreateMessage(AwaitMethod, wait)));

        static string GetId((DurableKey To, EndWaiter Waiter) wait) => wait.Waiter.Id;

        static OutgoingMessage CreateMessage(string method, (DurableKey To, EndWaiter Waiter) wait) =>
            new StoredCall(method, RawJson.ToArguments("waiter", wait.Waiter)).ToMessage(wait.To);
    }

    /// <summary>Returns the waiters that have not timed out; null for none.</summary>
    public static ImmutableList<EndWaiter>? RemoveExpired(ImmutableList<EndWaiter>? waiters, DateTimeOffset now) =>
        waiters?.RemoveAll(waiter => waiter.Until < now - WorkflowLimits.WaiterGrace) is { IsEmpty: false } rest ? rest : null;

    public OutgoingMessage CreateAnswer(WorkflowPhase phase) => GetAddress().CreateResult(RawJson.FromRecord(phase).ToUtf8());

    public OutgoingMessage CreateFailure(string code, string message) => GetAddress().CreateFailure(code, message, default);

    private static List<(DurableKey To, EndWaiter Waiter)> FindWaits(DurableKey own, Instance instance) =>
    [
        .. from open in instance.Open
           let id = FindId(instance, open)
           where id is not null
           select (SystemCalls.ParseTarget(open.Target!), new EndWaiter(own.Service, own.Key, id, open.Due ?? DateTimeOffset.MaxValue)),
    ];

    private ReplyAddress GetAddress() => SystemCalls.CreateReplyAddress(Service, Key, Id, MaxPhaseBytes);
}
