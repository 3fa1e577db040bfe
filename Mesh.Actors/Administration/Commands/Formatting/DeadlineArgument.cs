using System.Globalization;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The switch <c>--deadline</c> of commands that send requests.</summary>
internal static class DeadlineArgument
{
    private const double MostSeconds = 86_400;

    public static ArgumentDefinition Definition { get; } = ArgumentDefinition.Switch(
        "deadline", "the deadline in seconds (default: the node's default deadline)", null, "-d", "--deadline");

    /// <summary>Reads the switch; null if it is absent.</summary>
    /// <exception cref="CommandFailedException">It is no possible time.</exception>
    public static TimeSpan? Of(CommandArguments arguments) => arguments.Value("deadline") is not { } text ? null
        : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds) && seconds is > 0 and <= MostSeconds
            ? TimeSpan.FromSeconds(seconds)
            : throw new CommandFailedException($"--deadline is \"{text}\"; it must be a number of seconds above 0 and at most 86,400.");
}
