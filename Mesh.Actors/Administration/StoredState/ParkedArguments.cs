using System.Collections.Immutable;
using System.Globalization;
using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>The arguments with which <c>state parked</c>, <c>retry</c> and <c>drop</c> select parked messages.</summary>
internal static class ParkedArguments
{
    public static ImmutableArray<ArgumentDefinition> Filters { get; } =
    [
        ArgumentDefinition.Switch("receiver", "only messages to this key", null, "--key"),
        ArgumentDefinition.Switch("prefix", "only messages to keys that start with this text", null, "--prefix"),
        ArgumentDefinition.Switch("method", "only messages for this method, as \"state parked\" shows it", null, "--method"),
    ];

    /// <summary>Returns a message's number, or null for other text. Names of services begin with a letter.</summary>
    public static long? ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    public static bool HasFilter(CommandArguments arguments) => Filters.Any(filter => arguments.Has(filter.Name));

    /// <exception cref="CommandFailedException">The arguments are invalid.</exception>
    public static ParkedSearch ParseFilter(CommandArguments arguments, string? service)
    {
        if (service is null && HasFilter(arguments))
        {
            throw new CommandFailedException("--key, --prefix and --method need the name of a service.");
        }

        var keys = (arguments.Value("receiver"), arguments.Value("prefix")) switch
        {
            (null, null) => TextRange.All,
            ({ } key, null) => TextRange.Only(key),
            (null, "") => throw new CommandFailedException("--prefix is empty. To select all keys, leave it out."),
            (null, { } prefix) => TextRange.WithPrefix(prefix),
            _ => throw new CommandFailedException("--key and --prefix cannot be combined. Use one of them."),
        };
        return new(service) { Keys = keys, Method = arguments.Value("method") };
    }

    public static string DescribeNoMatch(CommandArguments arguments, string? service)
    {
        if (HasFilter(arguments))
        {
            return $"No parked message to {service} matches.";
        }

        return service is null ? "No message is parked." : $"No message to {service} is parked.";
    }
}
