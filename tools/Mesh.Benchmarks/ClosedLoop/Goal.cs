namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>A goal, and how close a run came to it.</summary>
/// <param name="Name">What is compared.</param>
/// <param name="Wanted">The bound, as text.</param>
/// <param name="Measured">The measured value, as text.</param>
/// <param name="IsMet">Null if the run did not measure what the goal needs.</param>
internal sealed record Goal(string Name, string Wanted, string Measured, bool? IsMet)
{
    internal string Verdict => IsMet switch
    {
        true => "yes",
        false => "**no**",
        null => "not measured",
    };

    /// <summary>A goal with a lower bound for a ratio.</summary>
    internal static Goal AtLeast(string name, double bound, double? found, string to) =>
        new(name, $"≥ {bound} × {to}", Text(found, "×"), found is null ? null : found >= bound);

    /// <summary>A goal with an upper bound for a ratio.</summary>
    internal static Goal AtMost(string name, double bound, double? found, string to) =>
        new(name, $"≤ {bound} × {to}", Text(found, "×"), found is null ? null : found <= bound);

    /// <summary>A goal with an upper bound for a value with its own unit, not for a ratio.</summary>
    internal static Goal NoMore(string name, double bound, double? found, string unit) =>
        new(name, $"≤ {bound} {unit}", Text(found, unit), found is null ? null : found <= bound);

    private static string Text(double? found, string unit) => found is null ? "-" : $"{found:#,0.00#} {unit}";
}
