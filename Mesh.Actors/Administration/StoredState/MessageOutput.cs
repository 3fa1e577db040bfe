using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Messages that have not taken effect, for people and for programs.</summary>
internal static class MessageOutput
{
    private const int MostOfACall = 40;

    /// <summary>Returns the document of one message.</summary>
    public static JsonNode DocumentOf(WorkRow message)
    {
        var call = message.DisplayedCall;
        var document = new JsonObject
        {
            ["number"] = message.Seq,
            ["service"] = message.Key.Service,
            ["key"] = message.Key.Key,
            ["method"] = call.Method,
            ["arguments"] = StoredKeyOutput.NodeOf(call.Arguments),
            ["tries"] = message.Tries.All,
            ["state"] = message switch { { State: WorkState.Failed } => "parked", { Due: null, LeaseUntil: null } => "waiting", _ => "postponed" },
            ["due"] = message.Due,
        };
        if (message.Label is { } name)
        {
            document["name"] = name;
        }

        if (call is not { Context: null, Schedule: null })
        {
            AddEnvelope(call, document);
        }

        return WithError(message.Error, document);
    }

    /// <summary>Adds the member <c>error</c> to the document of a message or a reminder that has failed.</summary>
    public static JsonObject WithError(StoredFailure? failure, JsonObject document)
    {
        if (failure is not null)
        {
            document["error"] = new JsonObject { ["summary"] = failure.Summary, ["details"] = failure.Details, ["failedAt"] = failure.At };
        }

        return document;
    }

    /// <summary>Shows the context and the schedule of a reminder as members of its document, and not as part of its arguments.</summary>
    public static JsonObject WithCall(string storedMethod, byte[] storedArguments, JsonObject document)
    {
        if (ReminderCodec.Read(storedMethod, storedArguments) is not { } call || call.Method == storedMethod)
        {
            return document;
        }

        document["method"] = call.Method;
        document["arguments"] = StoredKeyOutput.NodeOf(call.Arguments);
        return AddEnvelope(call, document);
    }

    /// <summary>Returns a table.</summary>
    /// <param name="messages">Its rows.</param>
    /// <param name="hasKey">Whether it says to whom they are.</param>
    public static IEnumerable<OutputPart> Table(IEnumerable<WorkRow> messages, bool hasKey) => Output.Table(
        [new("MESSAGE", ToTheRight: true), .. hasKey ? [new OutputColumn("TO")] : Array.Empty<OutputColumn>(), new("CALL"), new("TRIES", ToTheRight: true), new("")],
        messages.Select(message => (ImmutableArray<OutputSpan>)
        [
            message.Seq.ToString(CultureInfo.InvariantCulture),
            .. hasKey ? [new(message.Key.ToString())] : Array.Empty<OutputSpan>(),
            CallOf(message.DisplayedCall),
            message.Tries.All.ToString(CultureInfo.InvariantCulture),
            DescribeState(message),
        ]));

    /// <summary>Shows a call as far as there is room.</summary>
    public static string CallOf(StoredCall stored)
    {
        var (method, arguments) = (stored.Method, StoredJson.OneLine(stored.Arguments));
        var call = arguments == "{}" ? method : $"{method} {arguments}";
        return call.Length <= MostOfACall ? call : $"{call[..(MostOfACall - 3)]}...";
    }

    private static JsonObject AddEnvelope(in StoredCall call, JsonObject document)
    {
        document["context"] = StoredKeyOutput.NodeOf(call.Context?.ToReadableJson());
        document["schedule"] = StoredKeyOutput.NodeOf(call.Schedule);
        return document;
    }

    private static OutputSpan DescribeState(WorkRow message)
    {
        var cause = message.Error is { } failure ? $" ({failure.Summary})" : "";
        return message.State switch
        {
            WorkState.Failed => new($"parked{cause}", Tone.Bad),
            WorkState.Running => new($"started{cause}"),
            WorkState.Scheduled => new($"due at {StoredKeyOutput.TimeOf(message.Due!.Value)}"),
            WorkState.Retrying => new($"retry at {StoredKeyOutput.TimeOf(message.Due!.Value)}{cause}", Tone.Doubtful),
            _ => new($"waiting{cause}"),
        };
    }
}
