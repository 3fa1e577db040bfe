using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using Mesh.Contracts;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Queries;

namespace Mesh.Administration;

/// <summary>Messages that have not taken effect, for people and for programs.</summary>
internal static class MessageOutput
{
    private const int MostOfACall = 40;

    /// <summary>Returns the document of one message.</summary>
    public static JsonNode DocumentOf(MessageItem message)
    {
        var document = WithCall(message.Message.Method, message.Message.Body, new JsonObject
        {
            ["number"] = message.Message.Seq,
            ["service"] = message.Key.Service,
            ["key"] = message.Key.Key,
            ["method"] = message.Message.Method,
            ["arguments"] = StoredKeyOutput.NodeOf(MessageCodec.RemoveError(message.Message.Body)),
            ["tries"] = message.Message.Tried.All,
            ["state"] = message.IsParked ? "parked" : message.Due is null ? "waiting" : "postponed",
            ["due"] = message.Due,
        });
        return WithError(new DecodedMessage(message).Error, document);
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

    /// <summary>Shows the context and the schedule of a stored call as members of its document, and not as part of its arguments.</summary>
    public static JsonObject WithCall(string storedMethod, byte[] storedArguments, JsonObject document)
    {
        if (StoredCall.Parse(storedMethod, storedArguments) is not { } call || call.Method == storedMethod)
        {
            return document;
        }

        document["method"] = call.Method;
        document["arguments"] = StoredKeyOutput.NodeOf(call.Arguments);
        document["context"] = StoredKeyOutput.NodeOf(call.Context?.ToReadableJson());
        document["schedule"] = StoredKeyOutput.NodeOf(call.Schedule);
        return document;
    }

    /// <summary>Returns a table.</summary>
    /// <param name="messages">Its rows.</param>
    /// <param name="hasKey">Whether it says to whom they are.</param>
    public static IEnumerable<OutputPart> Table(IEnumerable<MessageItem> messages, bool hasKey) => Output.Table(
        [new("MESSAGE", ToTheRight: true), .. hasKey ? [new OutputColumn("TO")] : Array.Empty<OutputColumn>(), new("CALL"), new("TRIES", ToTheRight: true), new("")],
        messages.Select(message => (ImmutableArray<OutputSpan>)
        [
            message.Message.Seq.ToString(CultureInfo.InvariantCulture),
            .. hasKey ? [new(message.Key.ToString())] : Array.Empty<OutputSpan>(),
            CallOf(new DecodedMessage(message).DisplayedCall),
            message.Message.Tried.All.ToString(CultureInfo.InvariantCulture),
            DescribeState(message),
        ]));

    /// <summary>Shows a call as far as there is room.</summary>
    public static string CallOf(StoredCall stored)
    {
        var (method, arguments) = (stored.Method, StoredJson.OneLine(stored.Arguments));
        var call = arguments == "{}" ? method : $"{method} {arguments}";
        return call.Length <= MostOfACall ? call : $"{call[..(MostOfACall - 3)]}...";
    }

    private static OutputSpan DescribeState(MessageItem message)
    {
        var cause = new DecodedMessage(message).Error is { } failure ? $" ({failure.Summary})" : "";
        if (message.IsParked)
        {
            return new($"parked{cause}", Tone.Bad);
        }

        if (message.Due is not null && message.Message.Tries < 0 && JobRows.IsForWorkers(message.Key.Key, message.Message.Method))
        {
            return new($"started{cause}");
        }

        if (message.Due is { } time && PostponedRows.IsScheduled(message.Message))
        {
            return new($"due at {StoredKeyOutput.TimeOf(time)}");
        }

        return message.Due is { } due ? new($"retry at {StoredKeyOutput.TimeOf(due)}{cause}", Tone.Doubtful) : new($"waiting{cause}");
    }
}
