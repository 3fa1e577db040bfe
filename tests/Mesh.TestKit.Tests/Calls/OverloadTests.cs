using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

/// <summary>Async lambdas fit <see cref="Task"/> and <see cref="ValueTask"/>: the compiler must know which one to take.</summary>
public sealed class OverloadTests
{
    private readonly FakeMessages _messages = new();

    [Fact]
    public void AMessageMayBeAnAsyncLambda()
    {
        var shelf = _messages.To<IShelf>("tea");

        shelf.Send(async tea => await tea.Take(1));
        shelf.Send(async tea => await tea.Count(2));
        shelf.Send(async tea => { await tea.Count(3); });
        shelf.Send(async tea => await tea.Clear(4));

        Assert.Equal(["take", "count", "count", "clear"], _messages.Sent.Select(sent => sent.Method));
    }

    [Fact]
    public void AReminderMayBeAnAsyncLambda()
    {
        IReminders<IShelf> reminders = new FakeReminders<IShelf>(new FakeTimeProvider());

        reminders.Set("one", TimeSpan.FromDays(1), async tea => await tea.Take(1));
        reminders.Set("two", DateTimeOffset.MaxValue, async tea => await tea.Take(1));
        reminders.Set("three", TimeSpan.FromDays(1), async tea => await tea.Count(1));
        reminders.Set("four", DateTimeOffset.MaxValue, async tea => { await tea.Count(1); });

        Assert.Equal(4, reminders.All.Count);
    }

    [Fact]
    public void OfTwoOverloadsThatTakeAnAsyncLambdaOneHasPriority()
    {
        var pairs = new[] { typeof(IMesh), typeof(MeshBuilder), typeof(MeshTestCluster) }
            .SelectMany(type => type.Assembly.GetExportedTypes())
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly))
            .GroupBy(method => (method.DeclaringType, method.Name, Shape: string.Join(", ", method.GetParameters().Select(ShapeOf))))
            .Where(same => same.Key.Shape.Contains("async", StringComparison.Ordinal) && same.Count() > 1)
            .ToArray();

        Assert.NotEmpty(pairs);
        Assert.All(pairs, same => Assert.Single(same, method => ReturnsTask(method) && PriorityOf(method) == same.Min(PriorityOf)));
    }

    /// <summary>Returns the parameter's type, or <c>async</c> with those of its arguments for a delegate that returns a task.</summary>
    private static string ShapeOf(ParameterInfo parameter) =>
        parameter.ParameterType.GetMethod("Invoke") is { ReturnType: var returned } call && typeof(Delegate).IsAssignableFrom(parameter.ParameterType)
        && returned.Name.Split('`')[0] is nameof(Task) or nameof(ValueTask)
            ? $"async({string.Join(", ", call.GetParameters().Select(argument => argument.ParameterType))})"
            : $"{parameter.ParameterType}";

    private static bool ReturnsTask(MethodInfo method) => method.GetParameters()
        .Any(parameter => parameter.ParameterType.GetMethod("Invoke")?.ReturnType is { } returned && typeof(Task).IsAssignableFrom(returned));

    private static int PriorityOf(MethodInfo method) => method.GetCustomAttribute<OverloadResolutionPriorityAttribute>()?.Priority ?? 0;

    [MeshService("shelf")]
    public interface IShelf
    {
        ValueTask Take(int count);

        ValueTask<int> Count(int most);

        Task Clear(int count);
    }
}
