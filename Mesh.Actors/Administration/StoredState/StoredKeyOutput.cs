using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>What is stored of a key, for people and for programs.</summary>
internal static class StoredKeyOutput
{
    private const string Time = "yyyy-MM-dd HH:mm:ss";

    /// <summary>Creates the output of <c>state show</c>.</summary>
    public static Output Of(StoredKeyView view)
    {
        var (key, stored, messages, hasMore, collections) = view;
        var column = TryParseReminders(stored);
        var (reminders, metadata) = (column?.Reminders.All, column?.Metadata ?? KeyMetadata.None);
        return new(
            new JsonObject
            {
                ["service"] = key.Service,
                ["key"] = key.Key,
                ["version"] = stored.Version,
                ["state"] = NodeOf(stored.State),
                ["collections"] = new JsonArray([.. collections.Select(one => new JsonObject { ["name"] = one.Name, ["count"] = one.Count })]),
                ["reminders"] = reminders is null ? NodeOf(stored.Reminders) : new JsonArray([.. reminders.Select(DocumentWithError)]),
                ["subscriptions"] = new JsonArray([.. metadata.Subscriptions.Names.Select(name => (JsonNode)name)]),
                ["changedAt"] = metadata.Expiry?.ChangedAt,
                ["keepsActive"] = metadata.KeepsActive,
                ["messages"] = new JsonArray([.. messages.Select(MessageOutput.DocumentOf)]),
                ["hasMore"] = hasMore,
            },
            [
                Output.LineOf(new OutputSpan(key.ToString(), Tone.Strong), $", version {stored.Version}"),
                .. stored.State is { } state ? StoredJson.Lines(state).Select(line => Output.LineOf(line)) : [Output.LineOf("No state.")],
                .. collections.Select(one => Output.LineOf(
                $"Collection {one.Name}: {Plural.Format(one.Count, "entry", "entries")}. \"state entries\" shows them.")),
                .. reminders is null ? [Output.LineOf($"Reminders: {StoredJson.OneLine(stored.Reminders)}")] : TableOf(reminders).Concat(DescribeSchedules(reminders)),
                .. Describe(metadata),
                .. messages.IsEmpty ? [] : MessageOutput.Table(messages, hasKey: false).Prepend(Output.LineOf("")),
                .. hasMore ? [Output.LineOf("There are more messages. Use -n to show them.")] : Enumerable.Empty<OutputPart>(),
            ]);
    }

    /// <summary>Formats a time for tables.</summary>
    public static string TimeOf(DateTimeOffset time) => time.UtcDateTime.ToString(Time, CultureInfo.InvariantCulture);

    /// <summary>Reads stored JSON for a document; what is no text for .NET becomes a string.</summary>
    public static JsonNode? NodeOf(byte[]? json)
    {
        if (json is null)
        {
            return null;
        }

        var node = JsonNode.Parse(json, documentOptions: StoredJson.Deep);
        try
        {
            node?.ToJsonString();
            return node;
        }
        catch (InvalidOperationException)
        {
            return StoredJson.OneLine(json);
        }
    }

    /// <summary>Returns null if they are of a later version.</summary>
    public static ReminderColumn? TryParseReminders(StoredState stored)
    {
        try
        {
            return ReminderColumn.Parse(stored.Reminders);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static IEnumerable<OutputPart> Describe(KeyMetadata metadata)
    {
        if (!metadata.Subscriptions.IsEmpty)
        {
            yield return Output.LineOf($"Subscriptions: {string.Join(", ", metadata.Subscriptions.Names)}");
        }

        if (metadata.KeepsActive)
        {
            yield return Output.LineOf("The key is kept active.");
        }

        if (metadata.Expiry is { } expiry)
        {
            yield return Output.LineOf($"The service's expire-after counts from the last change, at {TimeOf(expiry.ChangedAt)} UTC.");
        }
    }

    private static JsonObject DocumentWithError(KeyValuePair<string, StoredReminder> reminder) =>
        MessageOutput.WithError(reminder.Value.Error, DocumentOf(reminder.Key, reminder.Value));

    private static JsonObject DocumentOf(string name, StoredReminder reminder) => MessageOutput.WithCall(reminder.Method, GetArguments(reminder), new JsonObject
    {
        ["name"] = name,
        ["due"] = reminder.Due,
        ["method"] = reminder.Method,
        ["arguments"] = JsonNode.Parse(reminder.Arguments.GetRawText(), documentOptions: StoredJson.Deep),
        ["tries"] = reminder.Tries,
    });

    public static byte[] GetArguments(StoredReminder reminder) => JsonMarshal.GetRawUtf8Value(reminder.Arguments).ToArray();

    private static IEnumerable<OutputPart> DescribeSchedules(ImmutableSortedDictionary<string, StoredReminder> reminders) =>
        from reminder in reminders
        let schedule = reminder.Value.ParseCall()?.Schedule
        where schedule is not null
        select Output.LineOf($"The reminder {reminder.Key} repeats: {StoredJson.OneLine(schedule)}");

    private static IEnumerable<OutputPart> TableOf(ImmutableSortedDictionary<string, StoredReminder> reminders) => reminders.Count == 0
        ? []
        : Output.Table(
            [new("REMINDER"), new("DUE (UTC)"), new("CALL"), new("TRIES", ToTheRight: true)],
            reminders.OrderBy(one => one.Value.Due).Select(one => (ImmutableArray<OutputSpan>)
            [
                one.Key,
                TimeOf(one.Value.Due),
                MessageOutput.CallOf(one.Value.ParseCall() ?? new(one.Value.Method, GetArguments(one.Value))),
                one.Value.Tries.ToString(CultureInfo.InvariantCulture),
            ])).Prepend(Output.LineOf(""));
}
