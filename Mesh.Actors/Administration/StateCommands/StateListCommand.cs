using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state list</c>: a page of the keys of a service, or their number.</summary>
internal static class StateListCommand
{
    private const int MaxStateCharacters = 120;

    public static CommandDefinition Definition { get; } = new(
        "list",
        "Lists or counts the keys of a service that have state.",
        [
            StoreAccess.Service("the name of the service"),
            ArgumentDefinition.Switch("prefix", "show only keys that start with this text", null, "--prefix"),
            ArgumentDefinition.Switch("where", "conditions on indexed members, such as \"status = Unpaid and cents >= 100\"", null, "--where"),
            ArgumentDefinition.Switch("order-by", "the indexed member that orders the keys", null, "--order-by"),
            ArgumentDefinition.FlagOf("descending", "reverse the order", "--descending"),
            ArgumentDefinition.Switch("count", $"the maximum number of keys to show, from 1 to {QueryDocument.MaxLimit}", "50", "-n", "--count"),
            ArgumentDefinition.Switch("after", "the continuation token that the previous page has printed", null, "--after"),
            ArgumentDefinition.FlagOf("total", "print only the number of matching keys", "--total"),
        ],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var arguments = context.Arguments;
        var query = new QueryDocument
        {
            KeyPrefix = arguments.Value("prefix"),
            OrderBy = arguments.Value("order-by"),
            Descending = arguments.Has("descending"),
            Limit = arguments.ParseCount(QueryDocument.MaxLimit),
            ContinuationToken = arguments.Value("after"),
            Count = arguments.Has("total"),
        };
        var result = await context.UseStoreAsync(_ => context.Services.GetRequiredService<OperatorQueries>().RunAsync(
            arguments.Required("service"),
            query,
            arguments.Value("where"),
            context.Cancellation));
        if (query.Count ? result.GetProperty("count").GetInt64() == 0 : result.GetProperty("items").GetArrayLength() == 0)
        {
            await ThrowIfUnknownAsync(context, arguments.Required("service"));
        }

        yield return query.Count
            ? new(JsonObject.Create(result), [Output.LineOf($"{result.GetProperty("count").GetInt64()}")])
            : DescribePage(result, arguments.Required("service"));
    }

    /// <summary>Keeps a mistyped name from passing for a service without keys.</summary>
    private static async Task ThrowIfUnknownAsync(CommandContext context, string service)
    {
        var offered = context.Services.GetRequiredService<IMeshState>().View.Services;
        if (!offered.ContainsKey(service)
            && !await context.ReadStoreAsync(service, key: null, maxMessages: 1, includesEntries: true, context.Cancellation)
                .AnyAsync(context.Cancellation))
        {
            throw new CommandFailedException(
                $"No data is stored for \"{TerminalText.Escape(service)}\", and no member offers that service. "
                + $"Available services: {string.Join(", ", offered.Keys.Order(StringComparer.Ordinal))}.");
        }
    }

    private static Output DescribePage(JsonElement page, string service)
    {
        var token = page.GetProperty("continuationToken").GetString();
        var items = page.GetProperty("items").EnumerateArray()
            .Select(item => (Key: item.GetProperty("key").GetString()!, State: JsonMarshal.GetRawUtf8Value(item.GetProperty("state")).ToArray()))
            .ToArray();
        var table = items.Length == 0
            ? [Output.LineOf($"No key of {service} matches.")]
            : Output.Table([new("KEY"), new("STATE")], items.Select(item => (ImmutableArray<OutputSpan>)[item.Key, Shorten(StoredJson.OneLine(item.State))]));
        return new(
            new JsonObject
            {
                ["items"] = new JsonArray([.. items.Select(item => new JsonObject { ["key"] = item.Key, ["state"] = StoredKeyOutput.NodeOf(item.State) })]),
                ["continuationToken"] = token,
            },
            [.. table, .. token is null ? [] : new[] { Output.LineOf($"There are more keys. Continue with --after={token}") }]);
    }

    private static string Shorten(string text) => text.Length <= MaxStateCharacters
        ? text
        : $"{text.AsSpan(0, MaxStateCharacters - (char.IsLowSurrogate(text[MaxStateCharacters]) ? 1 : 0))}…";
}
