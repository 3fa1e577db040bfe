using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>The stored calls that instances make to Mesh's own methods of a workflow. A stored format.</summary>
internal static class SystemCalls
{
    public const string WithdrawMethod = "$withdraw";

    public static StoredCall Wake { get; } = new("$wake", "{}"u8.ToArray());

    public static StoredCall Remind { get; } = new("$remind", "{}"u8.ToArray());

    public static StoredCall Prepare { get; } = new("$prepare", "{}"u8.ToArray());

    public static StoredCall Cancel { get; } = new("$cancel", "{}"u8.ToArray());

    /// <summary>Withdraws the start whose reply address has an ID.</summary>
    public static StoredCall CreateWithdrawal(string id) => new(WithdrawMethod, RawJson.ToArguments("id", id));

    public static string? ReadWithdrawnId(WorkRow withdrawal) =>
        withdrawal.Call is { } call ? JsonElement.Parse(call.Arguments).GetProperty("id").GetString() : null;

    public static ReplyAddress CreateReplyAddress(string service, string key, string id, int maxBytes) =>
        new(service, key, "$answer", id, maxBytes);

    /// <summary>Asks a child that has started to send its result.</summary>
    /// <param name="child">The child's <c>service/key</c>.</param>
    /// <param name="parent">Where the result goes.</param>
    /// <param name="watch">The operation that waits.</param>
    public static OutgoingMessage CreateWatch(string child, ReplyAddress parent, ChildWatch watch)
    {
        var members = JsonNode.Parse(parent.ToJson())!;
        members["parentId"] = watch.ParentId;
        members["operation"] = watch.Operation;
        members["parent"] = watch.Parent;
        members["isRestart"] = watch.IsRestart;
        members["run"] = watch.Run;
        var arguments = JsonSerializer.SerializeToUtf8Bytes(new JsonObject { ["parent"] = members });
        return new StoredCall("$watch", arguments).ToMessage(ParseTarget(child));
    }

    /// <summary>Reads the <c>service/key</c> of a call or a child.</summary>
    public static DurableKey ParseTarget(string target)
    {
        var parts = target.Split('/', 2);
        return new(parts[0], parts[1]);
    }

    /// <summary>Tells a parent how its child has ended.</summary>
    public static OutgoingMessage CreateAnswer(ReplyAddress parent, Instance child) => child switch
    {
        { Phase: WorkflowPhase.NotStarted } => parent.CreateFailure("not-started", "The child workflow has been deleted.", default),
        { Error: { } error } => parent.CreateFailure(error.Code, error.Message, error.Details?.ToUtf8()),
        _ => parent.CreateResult(child.Result?.ToUtf8()),
    };
}
