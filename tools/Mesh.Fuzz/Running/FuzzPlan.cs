using System.Globalization;

namespace Mesh.Fuzz.Running;

/// <summary>The options of a run.</summary>
/// <param name="For">How long to fuzz each target.</param>
/// <param name="Seed">The seed of all random numbers.</param>
/// <param name="Corpus">The folder of the corpus.</param>
/// <param name="Keep">Whether to save inputs there that together reach everything that was reached.</param>
/// <param name="Findings">The folder for inputs that make a check fail.</param>
internal sealed record FuzzPlan(TimeSpan For, int Seed, string Corpus, bool Keep, string Findings)
{
    /// <summary>The options as arguments of this program.</summary>
    public IEnumerable<string> Arguments =>
    [
        "--for", string.Create(CultureInfo.InvariantCulture, $"{For.TotalMilliseconds:0}ms"),
        "--seed", Seed.ToString(CultureInfo.InvariantCulture),
        "--corpus", Corpus,
        "--findings", Findings,
        .. Keep ? new[] { "--keep" } : [],
    ];
}
