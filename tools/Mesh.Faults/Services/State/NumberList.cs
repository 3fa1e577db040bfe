namespace Mesh.Faults.Services;

/// <summary>Stores the numbers that a key has sent or received, in their order.</summary>
[MeshService(NumberList.Name)]
internal interface INumberList
{
    /// <summary>Sends one message for each number of a range.</summary>
    ValueTask Send(string receiver, int first, int count);

    ValueTask Receive(int number);

    /// <summary>Makes the node claim and load the key.</summary>
    ValueTask Load();
}

internal sealed class NumberList(IState<Numbers> state, IMessages messages) : INumberList
{
    internal const string Name = "number-list";

    /// <summary>A node offers the service only if this variable is set.</summary>
    internal const string Variable = "FAULTS_NUMBER_LIST";

    public ValueTask Send(string receiver, int first, int count)
    {
        foreach (var number in Enumerable.Range(first, count))
        {
            messages.To<INumberList>(receiver).Send(list => list.Receive(number));
        }

        state.Value = new Numbers { All = state.Value.All.AddRange(Enumerable.Range(first, count)) };
        return default;
    }

    public ValueTask Receive(int number)
    {
        state.Value = new Numbers { All = state.Value.All.Add(number) };
        return default;
    }

    public ValueTask Load()
    {
        state.Value = new Numbers { All = state.Value.All };
        return default;
    }

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 })
        {
            mesh.AddService<INumberList, NumberList>();
        }
    }
}
