using System.Collections.Immutable;
using Mesh.Inspection;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>The arguments with which the commands of <c>pbm background</c> select work.</summary>
internal static class WorkArguments
{
    public static ArgumentDefinition Name { get; } = StoreAccess.Service("the name of a service or a workflow, or with --limit of a limit");

    public static ImmutableArray<ArgumentDefinition> Filters { get; } =
    [
        ArgumentDefinition.FlagOf("limit", "the name is that of a limit", "--limit"),
        ArgumentDefinition.Switch("id", "only the item with this ID; can be repeated", null, "--id") with { AllowMultiple = true },
        ArgumentDefinition.Switch("key", "only the work of this key", null, "--key"),
        ArgumentDefinition.Switch("prefix", "only keys that start with this text", null, "--prefix"),
        ArgumentDefinition.Switch("method", "only this method, reminder or step", null, "--method"),
        ArgumentDefinition.Switch("error", "only errors that contain this text", null, "--error") with { IsPayload = true },
        ArgumentDefinition.Switch("group", "only this group of \"background errors\"", null, "--group") with { IsPayload = true },
    ];

    public static ArgumentDefinition CreateState(BackgroundState[] states) =>
        ArgumentDefinition.Positional("state", string.Join(", ", states.Select(EnumNames.Of)))
            with { Hints = [.. states.Select(EnumNames.Of)] };

    /// <summary>Parses the filter. A command without a state selects failed work.</summary>
    /// <exception cref="CommandFailedException">The state is invalid.</exception>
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
    };

    private static BackgroundState ParseState(string text) => EnumNames.Parse<BackgroundState>(text) ?? throw new CommandFailedException(
        $"STATE is \"{text}\"; it must be one of these: {string.Join(", ", Enum.GetValues<BackgroundState>().Select(EnumNames.Of))}.");
}
