using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Walks branches, loops and <c>try</c> statements for the <see cref="CodeWalker"/>.</summary>
/// <remarks>It takes every branch once and every loop twice.</remarks>
internal sealed class ControlFlowWalker(Walk walk, CodeWalker code, VariableWalker variables)
{
    /// <summary>The maximum nesting depth of loops that are walked twice. Deeper loops are walked once.</summary>
    private const int MaxRepeatedLoops = 3;

    private int _loops;

    private Region Region => walk.Region;

    /// <summary>Walks the body of a loop twice, so that the second round sees the changes of the first.</summary>
    public void Repeat(Action walkBody)
    {
        _loops++;
        walkBody();
        if (_loops <= MaxRepeatedLoops)
        {
            walkBody();
        }

        _loops--;
    }

    public Value Branch(IOperation condition, IEnumerable<IOperation?> branches, Frame frame)
    {
        code.Evaluate(condition, frame);
        var results = new List<Value>();
        walk.Operations.WalkBranches(branches, branch =>
        {
            results.Add(code.Evaluate(branch, frame));
            return !EndsFunction(branch);
        });
        var value = walk.CreateValue();
        value.IsUtc = results.All(result => result.IsUtc);
        results.ForEach(value.TakeOrderFrom);
        return value;
    }

    public Value Loop(ILoopOperation loop, Frame frame)
    {
        Repeat(() => code.EvaluateChildren(loop, frame));
        return walk.CreateValue();
    }

    public Value Enumerate(IForEachLoopOperation loop, Frame frame)
    {
        var sequence = code.Evaluate(loop.Collection, frame);
        walk.SharedData.Read(sequence.Elements, Region);
        if (sequence.QuerySource is { } source)
        {
            walk.SharedData.ReadAll(source, Region);
        }

        var started = walk.Operations.StartedCount;
        walk.Enumerated.Push(sequence);
        Repeat(() =>
        {
            variables.Assign(loop.LoopControlVariable, sequence.CreatePart(), loop, frame);
            code.Evaluate(loop.Body, frame);
        });
        walk.Enumerated.Pop();
        if (!Region.IsStep)
        {
            walk.Order.CheckLoop(loop, sequence, startsOperations: walk.Operations.StartedCount > started);
        }

        return walk.CreateValue();
    }

    public Value Try(ITryOperation attempt, Frame frame)
    {
        var started = walk.Operations.StartedCount;
        code.Evaluate(attempt.Body, frame);
        if (walk.Operations.StartedCount > started)
        {
            walk.Catches.Check(attempt);
        }

        foreach (var handler in attempt.ChildOperations.Where(child => child != attempt.Body))
        {
            code.Evaluate(handler, frame);
        }

        if (walk.Operations.StartedCount > started && RetryLoopCheck.Find(attempt) is { } finding)
        {
            walk.Report(finding);
        }

        return walk.CreateValue();
    }

    private static bool EndsFunction(IOperation? statement) => statement switch
    {
        IBlockOperation or ISwitchCaseOperation => EndsFunction(statement.ChildOperations.LastOrDefault()),
        _ => statement?.Kind is OperationKind.Return or OperationKind.Throw,
    };
}
