using System.Globalization;
using Mesh.Inspection;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>Limits how many items a command changes in a second. Not thread-safe.</summary>
/// <remarks>A command that has fallen behind does not catch up, because that would be a burst.</remarks>
internal sealed class CommandPacer(int perSecond, TimeProvider clock)
{
    public const string Argument = "rate";

    private const int MaxRate = 100_000;
    private const int BatchesPerSecond = 10;

    private TimeSpan _nextAt = clock.Monotonic();

    /// <summary>The maximum number of items to change together.</summary>
    public int BatchSize => Math.Max(1, perSecond / BatchesPerSecond);

    /// <summary>Returns the pacer for <c>--rate</c>; null without that option.</summary>
    /// <exception cref="CommandFailedException">The rate is invalid.</exception>
    public static CommandPacer? Parse(CommandArguments arguments, TimeProvider clock)
    {
        if (arguments.Value(Argument) is not { } text)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var rate) && rate is >= 1 and <= MaxRate
            ? new(rate, clock)
            : throw new CommandFailedException($"--rate is \"{text}\"; it must be a whole number from 1 to {MaxRate}.");
    }

    /// <summary>Waits until a batch may be changed.</summary>
    public async Task WaitAsync(int count, CancellationToken cancellationToken)
    {
        var now = clock.Monotonic();
        var wait = _nextAt > now ? _nextAt - now : TimeSpan.Zero;
        _nextAt = now + wait + (TimeSpan.FromSeconds(count) / perSecond);
        await Task.Delay(wait, clock, cancellationToken).ConfigureAwait(false);
    }
}
