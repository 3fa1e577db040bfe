using System.Globalization;

namespace Mesh.Primitives;

/// <summary>Writes a number with the matching form of its noun.</summary>
internal static class Plural
{
    public static string Format(long count, string singular, string plural) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? singular : plural)}");
}
