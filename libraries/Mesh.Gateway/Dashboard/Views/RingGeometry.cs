using Mesh.Membership;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Coordinates in the drawing of a ring. Angles are fractions of a turn, clockwise from the top. Pure.</summary>
internal static class RingGeometry
{
    /// <summary>Radius of the middle of the band of cells.</summary>
    internal const double BandRadius = 252;

    /// <summary>Radius of the outer edge of the arcs.</summary>
    internal const double ArcRadius = 226;

    /// <summary>Thickness of an arc without load.</summary>
    internal const double ThinArc = 9;

    /// <summary>Thickness of the arc with the highest load.</summary>
    internal const double ThickArc = 40;

    private const double KeyRadius = 270;

    /// <summary>Returns a point by its angle and its distance from the centre.</summary>
    internal static (double X, double Y) At(double turn, double radius)
    {
        var (sin, cos) = Math.SinCos(turn * Math.Tau);
        return (radius * sin, -radius * cos);
    }

    /// <summary>Returns the outline of a part of a ring.</summary>
    internal static string Sector(double from, double to, double outer, double inner)
    {
        to = Math.Min(to, from + 0.9999); // a whole turn would end where it begins, and draw nothing
        var large = to - from > 0.5 ? 1 : 0;
        var (a, b, c, d) = (At(from, outer), At(to, outer), At(to, inner), At(from, inner));
        return $"M{P(a)}A{R(outer)} 0 {large} 1 {P(b)}L{P(c)}A{R(inner)} 0 {large} 0 {P(d)}Z";
    }

    /// <summary>Returns the mark of a key's position.</summary>
    internal static KeyMark MarkOf(ulong position, Ring ring)
    {
        var turn = position / Math.Pow(2, 64);
        var (x, y) = At(turn, KeyRadius);
        return new(Figures.Place(x), Figures.Place(y), Figures.Place(turn * 360), ring.Members[ring.OwnerAt(position)].Name);
    }

    private static string P((double X, double Y) point) => $"{Figures.Place(point.X)} {Figures.Place(point.Y)}";

    private static string R(double radius) => $"{Figures.Place(radius)} {Figures.Place(radius)}";
}
