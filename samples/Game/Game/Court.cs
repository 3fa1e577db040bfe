namespace Game;

/// <summary>The live object of a match. It has the current frame, which is up to one second ahead of the stored checkpoint.</summary>
public sealed class Court(Frame start)
{
    private const int WinningScore = 11;
    private const int TicksUntilComputerSteers = 40;
    private const double PaddleReach = 0.1;
    private const double PlayerSpeed = 0.06;
    private const double ComputerSpeed = 0.015;

    private readonly Dictionary<Side, (double Target, long Tick)> _inputs = [];

    public Frame Frame { get; private set; } = start;

    public void Steer(Side side, double target) => _inputs[side] = (Math.Clamp(target, 0, 1), Frame.Tick);

    public void Step()
    {
        var (left, right, ball) = (Move(Side.Left, Frame.Left), Move(Side.Right, Frame.Right), Fly(Frame.Ball));
        if (ball.X is <= 0 or >= 1)
        {
            var offset = ball.Y - (ball.X <= 0 ? left : right).Y;
            if (Math.Abs(offset) <= PaddleReach)
            {
                // Each return is faster, so every rally ends.
                ball = new(Math.Clamp(ball.X, 0, 1), ball.Y, ball.SpeedX * -1.1, ball.SpeedY + (offset / 5));
            }
            else
            {
                (left, right) = ball.X <= 0 ? (left, right with { Score = right.Score + 1 }) : (left with { Score = left.Score + 1 }, right);
                ball = new(0.5, ball.Y, 0.02 * Math.Sign(ball.SpeedX), 0.013);
            }
        }

        var isOver = Math.Max(left.Score, right.Score) >= WinningScore;
        Frame = new() { IsRunning = !isOver, Tick = Frame.Tick + 1, Ball = ball, Left = left, Right = right };
    }

    private static Ball Fly(Ball ball)
    {
        var y = ball.Y + ball.SpeedY;
        return new(ball.X + ball.SpeedX, Math.Clamp(y, 0, 1), ball.SpeedX, y is < 0 or > 1 ? -ball.SpeedY : ball.SpeedY);
    }

    private Paddle Move(Side side, Paddle paddle)
    {
        var isSteered = _inputs.TryGetValue(side, out var input) && Frame.Tick - input.Tick < TicksUntilComputerSteers;
        var (target, speed) = isSteered ? (input.Target, PlayerSpeed) : (Frame.Ball.Y, ComputerSpeed);
        return paddle with { Y = paddle.Y + Math.Clamp(target - paddle.Y, -speed, speed) };
    }
}
