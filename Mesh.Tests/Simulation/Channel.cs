namespace Mesh.Tests.Simulation;

/// <summary>One direction of a connection. Bytes arrive in the order in which they were sent, or not at all.</summary>
/// <remarks>As with TCP, loss means delay. Data that a cut path holds back arrives some time after the heal.</remarks>
internal sealed class Channel(World world, Network network, SimSocket from, SimSocket to, int listeningMachine)
{
    private readonly Queue<byte[]?> _held = new(); // null is the end of the connection
    private TimeSpan _lastArrival;
    private bool _ended;

    private int From => from.Process.Machine.Index;

    private int To => to.Process.Machine.Index;

    private bool IsCut => network.IsCut(From, To) || network.IsPortBlocked(listeningMachine);

    public void Send(byte[] bytes)
    {
        network.Count(From, bytes.Length);
        if (bytes.Length > 1 && world.Random.Chance(0.05))
        {
            var split = world.Random.Next(1, bytes.Length);
            Pass(bytes[..split]);
            Pass(bytes[split..]);
        }
        else
        {
            Pass(bytes);
        }
    }

    /// <summary>Ends the sender's direction. The other side sees the end after everything that was sent.</summary>
    public void End()
    {
        if (!_ended)
        {
            _ended = true;
            Pass(null);
        }
    }

    /// <summary>Resets the connection, because the sender's process has ended. Data in transit may be lost.</summary>
    public void Reset()
    {
        _ended = true;
        if (world.Random.Chance(0.5))
        {
            world.After(network.DelayOf(From, To) + world.Random.Seconds(0.001, 0.006), () => Break());
        }
        else
        {
            Pass(null);
        }
    }

    /// <summary>Delivers the data that was held back, if the path is whole again.</summary>
    public void Release()
    {
        if (_held.Count == 0 || IsCut)
        {
            return;
        }

        var held = _held.ToArray();
        _held.Clear();
        foreach (var bytes in held)
        {
            Deliver(bytes);
        }
    }

    private void Pass(byte[]? bytes)
    {
        var arrival = world.Now + network.DelayOf(From, To);
        _lastArrival = arrival > _lastArrival ? arrival : _lastArrival;
        world.After(_lastArrival - world.Now, () => Arrive(bytes));
    }

    private void Arrive(byte[]? bytes)
    {
        if (IsCut || _held.Count > 0)
        {
            _held.Enqueue(bytes);
        }
        else
        {
            Deliver(bytes);
        }
    }

    private void Deliver(byte[]? bytes)
    {
        if (!to.Process.IsAlive)
        {
            AnswerReset();
        }
        else if (bytes is null)
        {
            to.Process.ScheduleOnOwnThread(TimeSpan.Zero, () => to.EndInput(reset: false));
        }
        else
        {
            to.Process.ScheduleOnOwnThread(TimeSpan.Zero, () => to.Receive(bytes));
        }
    }

    private void Break()
    {
        if (IsCut)
        {
            _held.Enqueue(null);
            return;
        }

        _held.Clear();
        to.Process.ScheduleOnOwnThread(TimeSpan.Zero, () => to.EndInput(reset: true));
    }

    /// <summary>Answers for a process that has ended with a reset, unless the machine is off.</summary>
    private void AnswerReset()
    {
        if (to.Process.Machine.IsOn && !network.IsCut(To, From))
        {
            world.After(network.DelayOf(To, From), () => from.Process.ScheduleOnOwnThread(TimeSpan.Zero, () => from.EndInput(reset: true)));
        }
    }
}
