using Mesh;

namespace Game;

/// <summary>A match of two paddles and a ball. The computer moves each paddle that no player steers.</summary>
[MeshService("match")]
public interface IMatch
{
    /// <summary>Starts a new match, unless one is running.</summary>
    ValueTask Start();

    /// <summary>Steers a paddle, and returns the current frame. The method is not read-only, because it uses the live object.</summary>
    /// <param name="side">The player's side, or null for a spectator.</param>
    /// <param name="target">Where the paddle should go, from 0 (top) to 1 (bottom).</param>
    ValueTask<Frame> Play(Side? side = null, double target = 0.5);

    /// <summary>Returns the last checkpoint.</summary>
    [ReadOnly]
    ValueTask<Frame> Saved();

    [MeshInternal]
    ValueTask Tick();
}

public enum Side
{
    Left,
    Right,
}

/// <summary>The positions at one tick. The court is one unit wide and one unit high. A frame is also the stored state of a match.</summary>
public sealed record Frame
{
    public bool IsRunning { get; init; }

    public long Tick { get; init; }

    public Ball Ball { get; init; } = new(0.5, 0.5, 0.02, 0.013);

    public Paddle Left { get; init; } = new(0.5, 0);

    public Paddle Right { get; init; } = new(0.5, 0);
}

public sealed record Ball(double X, double Y, double SpeedX, double SpeedY);

public sealed record Paddle(double Y, int Score);
