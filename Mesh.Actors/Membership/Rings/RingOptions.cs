using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>The hash ring settings (<c>mesh.ring</c>).</summary>
/// <param name="PointsPerWeight">The number of points (virtual nodes) for each unit of weight, from 1 to 4,096.</param>
internal sealed record RingOptions(int PointsPerWeight)
{
    public static RingOptions Read(SettingsReader settings) => new(settings.Number("mesh.ring.points-per-weight", 1, 4_096));
}
