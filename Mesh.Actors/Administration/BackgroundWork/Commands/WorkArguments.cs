using System.Collections.Immutable;
using System.Globalization;
using Mesh.Inspection;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>The arguments with which the commands of <c>pbm background</c> select work.</summary>
internal static class WorkArguments
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    public static ArgumentDefinition Name { get; } = StoreAccess.Service("the name of a service or a workflow, or with --limit of a limit");

    public static ImmutableArray<ArgumentDefinition> Filters { get; } =
    [
        ArgumentDefinition.FlagOf("limit", "the name is that of a limit", "--limit"),
        ArgumentDefinition.Switch("id", "only the item with this ID; can be repeated", null, "--id") with { AllowMultiple = true },
        ArgumentDefinition.Switch("key", "only the work of this key, or the job with this ID", null, "--key"),
        ArgumentDefinition.Switch("prefix", "only keys that start with this text", null, "--prefix"),
        ArgumentDefinition.Switch("method", "only this method, reminder or step", null, "--method"),
        ArgumentDefinition.Switch("error", "only errors that contain this text", null, "--error") with { IsPayload = true },
        ArgumentDefinition.Switch("group", "only this group of \"background errors\"", null, "--group") with { IsPayload = true },
        ArgumentDefinition.Switch("argument", "only arguments that contain this text", null, "--argument") with { IsPayload = true },
        ArgumentDefinition.Switch("partition", "only workflow instances that wait in this partition of a limit", null, "--partition"),
        ArgumentDefinition.Switch("from", "only work that was sent or started at this time or later", null, "--from"),
        ArgumentDefinition.Switch("before", "only work that was sent or started before this time", null, "--before"),
    ];

    public static ArgumentDefinition CreateState(BackgroundState[] states) =>
        ArgumentDefinition.Positional("state", string.Join(", ", states.Select(EnumNames.Of))) with
        {
            Hints = [.. states.Select(EnumNames.Of)],
        };

    /// <summary>Parses the filter. A command without a state selects failed work.</summary>
    /// <exception cref="CommandFailedException">The state or a time is invalid.</exception>
    public static BackgroundFilter Parse(CommandArguments arguments, bool hasState = true) => new()
    {
        Name = arguments.Required("service"),
        IsLimit = arguments.Has("limit"),
        State = hasState && arguments.Value("state") is { } state ? ParseState(state) : BackgroundState.Failed,
        Ids = arguments.Has("id") ? arguments.Values("id").ToArray() : null,
        Key = arguments.Value("key"),
        KeyPrefix = arguments.Value("prefix"),
        Method = arguments.Value("method"),
        ErrorText = arguments.Value("error"),
        ErrorGroup = arguments.Value("group"),
        ArgumentText = arguments.Value("argument"),
        Partition = arguments.Value("partition"),
        CreatedFrom = ParseTime(arguments, "from"),
        CreatedBefore = ParseTime(arguments, "before"),
    };

    /// <summary>Parses a time in ISO 8601, or as the pages show it. It is in UTC unless it has an offset. Returns null for any other text.</summary>
    public static DateTimeOffset? TryParseTime(string text) =>
        DateTimeOffset.TryParseExact(
            text.Trim().Replace(" UTC", "", StringComparison.Ordinal).Replace(' ', 'T'), TimeFormats, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    private static DateTimeOffset? ParseTime(CommandArguments arguments, string name) => arguments.Value(name) is { } text
        ? TryParseTime(text) ?? throw new CommandFailedException($"--{name} is \"{text}\"; it must be a time such as 2027-01-31T14:30.")
        : null;

    private static BackgroundState ParseState(string text) => EnumNames.Parse<BackgroundState>(text) ?? throw new CommandFailedException(
        $"STATE is \"{text}\"; it must be one of these: {string.Join(", ", Enum.GetValues<BackgroundState>().Select(EnumNames.Of))}.");
}
