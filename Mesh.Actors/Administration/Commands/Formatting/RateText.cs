using System.Globalization;

namespace Mesh.Administration;

/// <summary>Formats rates with no more digits than are meaningful.</summary>
internal static class RateText
{
    /// <summary>For people.</summary>
    public static string Text(double perSecond) =>
        perSecond.ToString(perSecond is > 0 and < 10 ? "0.0" : "N0", CultureInfo.InvariantCulture);

    /// <summary>For programs.</summary>
    public static double Rounded(double perSecond) => Math.Round(perSecond, 2);
}
